import { namedScript } from './named-script.ts';

export const SNAPSHOT_SCHEDULE = namedScript('snapshot-schedule');
