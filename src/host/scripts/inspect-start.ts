import { loadScript } from './load.ts';

export const INSPECT_START = loadScript('inspect-start');
