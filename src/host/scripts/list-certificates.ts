import { namedScript } from './named-script.ts';

export const LIST_CERTIFICATES = namedScript('list-certificates');
