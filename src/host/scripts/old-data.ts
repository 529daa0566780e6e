import { namedScript } from './named-script.ts';

export const OLD_DATA = namedScript('old-data');
