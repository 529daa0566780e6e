import { loadScript } from './load.ts';

/** Defines the shell function `on_exit`, with which a script removes its temporary files however it ends. */
export const ON_EXIT = loadScript('on-exit');
