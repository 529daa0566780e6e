import { loadScript } from './load.ts';

export const LOOK_CLOSER = loadScript('look-closer');
