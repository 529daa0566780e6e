import { loadScript } from './load.ts';

export const OLD_DATA = loadScript('old-data');
