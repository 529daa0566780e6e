import { namedScript } from './named-script.ts';

export const CHANGED_SINCE_START = namedScript('changed-since-start');
