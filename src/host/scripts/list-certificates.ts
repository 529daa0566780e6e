import { loadScript } from './load.ts';

export const LIST_CERTIFICATES = loadScript('list-certificates');
