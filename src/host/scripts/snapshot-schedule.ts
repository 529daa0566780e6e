import { loadScript } from './load.ts';

export const SNAPSHOT_SCHEDULE = loadScript('snapshot-schedule');
