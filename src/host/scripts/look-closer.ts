import { namedScript } from './named-script.ts';

export const LOOK_CLOSER = namedScript('look-closer');
