import { loadScript } from './load.ts';

export const FOLLOW_PATHS = loadScript('follow-paths');
