import { loadScript } from './load.ts';

export const CHANGED_SINCE_START = loadScript('changed-since-start');
