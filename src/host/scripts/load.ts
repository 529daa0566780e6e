import { readFileSync } from 'node:fs';

/** Reads the shell script `NAME.sh` of this folder, without its comments. The build copies it beside the bundle. */
export const loadScript = (name: string): string =>
  readFileSync(new URL(`./${name}.sh`, import.meta.url), 'utf8').replace(/^ *#.*\n/gm, '');
