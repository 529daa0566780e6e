// Simulates the shell scripts that quorate sends. The model has no shell, so it recognizes each script and reproduces
// its intended effect.

import { posix } from 'node:path';
import { COPY_DATABASE, SAVE_SNAPSHOT } from '../../etcd/client/snapshot/save.ts';
import {
  CERTIFICATES_IN,
  CLUSTER_LOOK,
  FILE_BYTES,
  FILE_DETAILS,
  MODULE_ENVIRONMENT,
  PATTERN_MATCHES,
  SNAPSHOT_SUMS,
} from '../../host/read-command.ts';
import { CHANGED_SINCE_START } from '../../host/scripts/changed-since-start.ts';
import { EXAMINE_NODE } from '../../host/scripts/examine-node.ts';
import { API_SERVER_ERROR, FIND_API_SERVER } from '../../host/scripts/find-api-server.ts';
import { FOLLOW_PATHS } from '../../host/scripts/follow-paths.ts';
import { INSPECT_START } from '../../host/scripts/inspect-start.ts';
import { LIST_SURROUNDINGS } from '../../host/scripts/list-surroundings.ts';
import { LOOK_CLOSER } from '../../host/scripts/look-closer.ts';
import { LIST_PIDS_OUTSIDE_PODS } from '../../host/scripts/own-pids.ts';
import { READ_MEMBER_DATA } from '../../host/scripts/read-member-data.ts';
import { READ_SETTINGS } from '../../host/scripts/read-settings.ts';
import { SNAPSHOT_SCHEDULE } from '../../host/scripts/snapshot-schedule.ts';
import { TEST_RESTORE } from '../../host/scripts/snapshots.ts';
import { FIND_PLATFORM } from '../../host/scripts/static-pod.ts';
import { TRY_SETTINGS } from '../../host/scripts/try-settings.ts';
import { WATCH_LOAD } from '../../host/scripts/watch-load.ts';
import { MODULE_DIRECTORY } from '../../lab/standin/cmdaemon/environment-module.ts';
import { PUT_IN_PLACE } from '../../modules/etcd/restore/restore-target.ts';
import { API_SERVER_UNIT } from '../api-server.ts';
import type { Entry } from '../disk.ts';
import { bytesOf, checksumOf, sizeOf } from './bytes.ts';
import { changedSinceStart, trySettings } from './etcd.ts';
import { examineNode, findPlatform, inspectStart, readMemberData, readSettings } from './examine.ts';
import { followPaths } from './network.ts';
import { certificateScripts } from './openssl.ts';
import { failed, type Program, succeedsIf, unknown } from './program.ts';
import { readSchedule } from './schedule.ts';
import { showUnit } from './systemd.ts';

const moduleEnvironment: Program = ([name = ''], { machine: { disk } }) => {
  const directory = `${MODULE_DIRECTORY}/${name.split('/')[1]}`;
  const text = disk.find(directory) && disk.text(`${directory}/${disk.names(directory).at(-1)}`);
  if (!text) return failed(1, `ERROR: Unable to locate a modulefile for '${name}'`);
  const variables = [...text.matchAll(/^setenv (\S+) (.*)$/gm)].map(([, variable, value]) => `${variable}=${value}\0`);
  return `${variables.join('')}QUORATE_ETCDCTL=${/^prepend-path PATH (.*)$/m.exec(text)?.[1]}/etcdctl\0`;
};

const clusterLook: Program = async ([own, all, voters, ...etcdctl], { run }) => {
  const questions = [`${own} member list`, `${own} alarm list`, `${all} endpoint status`, `${voters} endpoint health`];
  const exits = await Promise.all(questions.map(words => run([...etcdctl, ...`--endpoints=${words}`.split(' ')])));
  return exits.map(({ stdout }) => stdout).join('');
};

function sumsOf(file: Entry): string {
  const sum = checksumOf(file);
  return `${sizeOf(file)} ${sum} ${file.kind === 'snapshot' ? sum : '0'.repeat(sum.length)}\n`;
}

const saveSnapshot: Program = async ([directory = '', name, ...save], { machine, run, wait }) => {
  const { disk } = machine;
  const partial = `${directory}/.${name}.${machine.name}.partial`;
  disk.makeDirectory(directory, 0o700);
  await wait(1);
  const saved = await run([...save, partial]);
  if (saved.code !== 0) return saved;
  let path = `${directory}/${name}`;
  for (let n = 2; disk.find(path); n += 1) path = `${directory}/${name}-${n}`;
  disk.move(partial, path);
  return sumsOf(disk.get(path)) + path;
};

const copyDatabase: Program = ([from = '', to = ''], { machine: { disk } }) => {
  const file = disk.get(from);
  disk.write(to, file.kind === 'database' ? { kind: 'snapshot', database: file.database } : file);
  return '';
};

const putRestoredInPlace: Program = async (
  [directory = '', temporary, time, walDir = ''],
  { machine: { disk }, wait },
) => {
  // A restore takes time, in which BCM notices that the overlay was emptied.
  await wait(2);
  for (const old of [walDir, directory].filter(path => path !== '' && disk.find(path))) {
    for (const name of disk.names(old).filter(one => one !== temporary)) {
      disk.makeDirectory(`${old}.aside/${time}`, 0o700);
      disk.move(`${old}/${name}`, `${old}.aside/${time}/${name}`);
    }
  }
  disk.setOwner(`${directory}/${temporary}`, disk.get(directory).owner);
  disk.move(`${directory}/${temporary}/member`, `${directory}/member`);
  if (walDir !== '') disk.move(`${directory}/member/wal`, walDir);
  disk.remove(`${directory}/${temporary}`);
  return '';
};

const replaceCopy: Program = ([copy = ''], { machine: { disk } }) => {
  for (const suffix of disk.find(copy) ? ['.marker.json', ''] : []) {
    disk.remove(`${copy}.previous${suffix}`);
    if (disk.find(copy + suffix)) disk.move(copy + suffix, `${copy}.previous${suffix}`);
  }
  disk.move(`${copy}.partial`, copy);
  return '';
};

/** Returns a fixed result. The scratch etcd is not simulated, because it affects nothing else in the model. */
const testRestore: Program = async (_, { wait }) => {
  await wait(2);
  return '{"header":{"revision":1},"count":0}\n';
};

/**
 * A snapshot is copied from host to host in parts. In the model, the first part is the whole file, and the others are
 * empty.
 */
const copyInParts: readonly (readonly [text: string, Program])[] = [
  ['umask 077; mkdir -p', ([whole = ''], { run }) => run(['mkdir', '-p', '-m', '700', posix.dirname(whole)])],
  [
    'skip=0 count=1',
    ([from = '', to = ''], { machine: { disk } }) => {
      disk.write(to, disk.get(from));
      return '';
    },
  ],
  [
    'count=1 iflag=fullblock',
    ([, to = ''], { machine: { disk } }) => {
      disk.writeText(to, '');
      return '';
    },
  ],
  [
    'cat -- "$1" >> "$2"',
    ([part = '', whole = ''], { run, machine: { disk } }) =>
      run(disk.text(part) === '' ? ['rm', part] : ['mv', part, whole]),
  ],
  ['umask 077; rm -f', (words, { run }) => run(['rm', ...words])],
  ['umask 077; mv -T', (words, { run }) => run(['mv', ...words])],
];

/**
 * The simulated scripts. Each is recognized by its full text, or by a distinctive part if its module does not export
 * it.
 */
const scripts: readonly (readonly [text: string, Program])[] = [
  [MODULE_ENVIRONMENT, moduleEnvironment],
  [CLUSTER_LOOK, clusterLook],
  [SAVE_SNAPSHOT, saveSnapshot],
  [SNAPSHOT_SUMS, ([path = ''], { machine }) => sumsOf(machine.disk.get(path))],
  [
    FILE_BYTES,
    ([path = '', position, length], { machine }) =>
      bytesOf(machine.disk.get(path)).subarray(Number(position)).subarray(0, Number(length)).toString('base64'),
  ],
  [COPY_DATABASE, copyDatabase],
  [EXAMINE_NODE, examineNode],
  [FOLLOW_PATHS, followPaths],
  [INSPECT_START, inspectStart],
  // The machines have no load, and run no other programs that could log something.
  [WATCH_LOAD, () => ''],
  [LOOK_CLOSER, () => ''],
  [LIST_SURROUNDINGS, () => ''],
  [READ_MEMBER_DATA, readMemberData],
  [READ_SETTINGS, readSettings],
  [LIST_PIDS_OUTSIDE_PODS, (_, { machine }) => (machine.server ? `${machine.pids.get(machine.etcdUnit)}\n` : '')],
  [FIND_PLATFORM, findPlatform],
  [CERTIFICATES_IN, ([path = ''], { machine }) => machine.disk.text(path) ?? ''],
  [SNAPSHOT_SCHEDULE, readSchedule],
  // The API servers of the model write no log.
  [API_SERVER_ERROR, () => ''],
  [
    FIND_API_SERVER,
    (_, { machine }) =>
      `pid=${machine.pids.get(API_SERVER_UNIT) ?? ''}\n${showUnit(machine, API_SERVER_UNIT, 'LoadState,ExecStart')}`,
  ],
  [PATTERN_MATCHES, ([path = ''], { machine }) => succeedsIf(machine.disk.find(path) !== undefined)],
  [
    FILE_DETAILS,
    ([path = '', sum], { machine }) =>
      `rw-\n8 4096 0 0\n${sum && checksumOf(machine.disk.get(path), sum.replace('sum', ''))}\n\n\n`,
  ],
  [TEST_RESTORE, testRestore],
  ...certificateScripts,
  [TRY_SETTINGS, trySettings],
  [CHANGED_SINCE_START, changedSinceStart],
  [PUT_IN_PLACE, putRestoredInPlace],
  ['mv -T -- "$1.partial" "$1"', replaceCopy],
  ...copyInParts,
  ['rsync "$@" >"$said"', ([, ...words], { run }) => run(['rsync', ...words])],
];

export const sh: Program = ([, text = '', , ...words], shell) => {
  const [, script] = scripts.find(([known]) => text.includes(known)) ?? unknown('script');
  return script(words, shell);
};

/** Simulates the snapshot script that `schedule-snapshots` installs. */
export const scheduledSnapshot: Program = ([name, directory = ''], { cluster, machine: { disk } }) => {
  const [server] = cluster.healthyVoters;
  if (!server) return failed(1, 'no snapshot from any node');
  const stamp = new Date(cluster.clock.now()).toISOString().replace(/\D/g, '').slice(0, 14);
  disk.makeDirectory(directory, 0o700);
  disk.write(`${directory}/etcd-${name}-${stamp}`, { kind: 'snapshot', database: server.data.database });
  return '';
};
