import { namedScript } from './named-script.ts';

export const FOLLOW_PATHS = namedScript('follow-paths');
