// The scripts that copy and move data. Each is described at the top of its file.
import { namedScript } from './named-script.ts';

export const COPY_IN_PARTS = namedScript('copy-in-parts');
export type CopyStep = 'begin' | 'cut' | 'append' | 'discard' | 'finish';

export const COPY_WITH_PROGRESS = namedScript('copy-with-progress');
export const LINK_DIRECTORY = namedScript('link-directory');
export const MAKE_PRIVATE_DIRECTORY = namedScript('make-private-directory');
export const PUT_IN_PLACE = namedScript('put-in-place');
export const REPLACE_COPY = namedScript('replace-copy');
