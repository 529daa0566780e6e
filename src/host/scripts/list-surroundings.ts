import { loadScript } from './load.ts';

export const LIST_SURROUNDINGS = loadScript('list-surroundings');
