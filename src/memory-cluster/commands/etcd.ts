// Simulates running the etcd binary directly: for its version, for its help, or as a scratch instance that tests
// settings.

import { FLAG_VALUES } from '../../etcd/model/flags.ts';
import { SETTINGS_FAIL } from '../../host/scripts/try-settings.ts';
import { whyRejected, whyShadowed, whyUnparsed } from '../flags.ts';
import { flagsOf } from '../settings.ts';
import { failed, lines, type Program, unknown } from './program.ts';

export const etcd: Program = ([first, ...argv], { machine }) => {
  if (first === '--help') return lines([...FLAG_VALUES.keys()].map(name => `  --${name}\n    A flag of etcd.`));
  if (first !== '--version') return unknown('option');
  const flags = flagsOf({ argv, environment: new Map() }, machine.disk);
  const rejected = whyUnparsed(flags, argv);
  return rejected === undefined ? `etcd Version: ${machine.installedVersion}\n` : failed(2, rejected);
};

export const trySettings: Program = ([, ...words], { machine, input }) => {
  const argv = words.filter(word => word.startsWith('--'));
  const variables = words.flatMap(word => [...word.matchAll(/^(ETCD_\w+)=(.*)/g)]);
  const environment = new Map(variables.map(([, name = '', value = '']) => [name, value]));
  const keys = Object.entries(JSON.parse(input || '{}')).map(([name, value]) => [name, String(value)] as const);
  const launch = { argv, environment };
  const rejected = whyRejected(new Map([...flagsOf(launch, machine.disk), ...keys]), argv) ?? whyShadowed(launch);
  return rejected === undefined ? '' : { code: SETTINGS_FAIL, stdout: `${rejected}\n`, stderr: '' };
};

export const changedSinceStart: Program = ([pid, ...paths], { machine: { disk, startTimesMs } }) => {
  const startMs = startTimesMs.get(Number(pid));
  return startMs === undefined ? failed(1) : lines(paths.filter(path => disk.get(path).modifiedAtMs > startMs));
};
