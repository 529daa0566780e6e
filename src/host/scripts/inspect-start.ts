import { namedScript } from './named-script.ts';

export const INSPECT_START = namedScript('inspect-start');
