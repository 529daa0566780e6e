import { namedScript } from './named-script.ts';

export const LIST_SURROUNDINGS = namedScript('list-surroundings');
