// The scripts that copy, move and save data. Each is described at the top of its file.
import { SNAPSHOT_SUMS } from '../read-command.ts';
import { loadScript, ON_EXIT } from './load.ts';
import { namedScript } from './named-script.ts';
import { STORAGE_CHECKS } from './snapshots.ts';

const HELPERS = `${STORAGE_CHECKS}${ON_EXIT}sums() {\n${SNAPSHOT_SUMS}\n}\n`;

export const SAVE_SNAPSHOT = namedScript('save-snapshot', HELPERS + loadScript('save-snapshot'));
export const COPY_DATABASE = namedScript('copy-database');

export const COPY_IN_PARTS = namedScript('copy-in-parts');
export type CopyStep = 'begin' | 'cut' | 'append' | 'discard' | 'finish';

export const COPY_WITH_PROGRESS = namedScript('copy-with-progress');
export const LINK_DIRECTORY = namedScript('link-directory');
export const MAKE_PRIVATE_DIRECTORY = namedScript('make-private-directory');
export const PUT_IN_PLACE = namedScript('put-in-place');
export const REPLACE_COPY = namedScript('replace-copy');
