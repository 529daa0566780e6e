import { loadScript } from './load.ts';

/** Defines the shell filter `as_cri`, through which every script reads the log of a pod. */
export const AS_CRI = loadScript('pod-log');
