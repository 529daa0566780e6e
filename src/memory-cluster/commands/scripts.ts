// Simulates the shell scripts that quorate sends. The model has no shell, so it reproduces the intended effect of
// each script, which it knows by its name.

import { posix } from 'node:path';
import { nameOfScript, type ScriptName } from '../../host/scripts/named-script.ts';
import { delayOf } from '../../lab/site/traits.ts';
import { MODULE_DIRECTORY } from '../../lab/standin/cmdaemon/environment-module.ts';
import { API_SERVER_UNIT } from '../api-server.ts';
import type { Entry } from '../disk.ts';
import { bytesOf, checksumOf, sizeOf } from './bytes.ts';
import { comingRestarts } from './coming-restarts.ts';
import { changedSinceStart, trySettings } from './etcd.ts';
import { examineNode, findPlatform, inspectStart, readMemberData, readSettings } from './examine.ts';
import { followPaths, listSurroundings } from './network.ts';
import { certificateScripts } from './openssl.ts';
import { failed, lines, type Program, succeedsIf, unknown } from './program.ts';
import { readSchedule } from './schedule.ts';
import { showUnit } from './systemd.ts';

const moduleEnvironment: Program = ([name = ''], { machine: { disk, lacks } }) => {
  const directory = `${MODULE_DIRECTORY}/${name.split('/')[1]}`;
  const text = disk.find(directory) && disk.text(`${directory}/${disk.names(directory).at(-1)}`);
  if (!text || lacks.has('module')) return failed(1, `ERROR: Unable to locate a modulefile for '${name}'`);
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

const saveSnapshot: Program = async ([directory = '', name, ...save], { cluster, machine, run, wait }) => {
  const { disk } = machine;
  const partial = `${directory}/.${name}.${machine.name}.partial`;
  disk.makeDirectory(directory, 0o700);
  await wait(1);
  for (let seconds = 0; seconds < delayOf(cluster.site, 'slow-storage'); seconds += 10) {
    disk.writeText(partial, '.'.repeat(seconds));
    await wait(10);
  }
  const saved = await run([...save, partial]);
  if (saved.code !== 0) return saved;
  let path = `${directory}/${name}`;
  for (let n = 2; disk.find(path); n += 1) path = `${directory}/${name}-${n}`;
  disk.move(partial, path);
  return sumsOf(disk.get(path)) + [path, disk.unmountedAbove(path) ?? []].flat().join('\n');
};

/** The size of a member's data directory, with the two files of its log. */
const MEMBER_MB = 128;

const inspectCopyPlace: Program = ([directory = ''], { machine: { disk } }) => {
  const unmounted = disk.unmountedAbove(directory);
  const fields = [`type=${disk.isShared(directory) ? 'nfs' : 'ext2/ext3'}`];
  if (unmounted !== undefined) fields.push(`unmounted=${unmounted}`);
  if (disk.freeMb < MEMBER_MB) fields.push(`lack=there is no room: ${directory} has ${disk.freeMb} MiB free`);
  return lines(fields);
};

const listDatabases: Program = (directories, { machine }) => {
  const denied = directories.find(directory => !machine.mayRead(directory));
  if (denied !== undefined) return failed(1, `find: '${denied}': Permission denied`);
  return machine.disk
    .allFiles()
    .filter(({ path, isHidden }) => !isHidden && path.endsWith('/snap/db'))
    .filter(({ path }) => directories.some(directory => path.startsWith(directory)))
    .map(({ path, entry }) => `${sizeOf(entry)} ${Math.floor(entry.modifiedAtMs / 1000)} ${path}\0`)
    .join('');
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

/** A snapshot is copied from host to host in parts. In the model, the first part is the whole file. */
const copyInParts: Program = ([step, from = '', to = '', , part], { run, machine: { disk } }) => {
  switch (step) {
    case 'begin':
      return run(['mkdir', '-p', '-m', '700', posix.dirname(from)]);
    case 'cut':
      if (part === '0') disk.write(to, disk.get(from));
      else disk.writeText(to, '');
      return '';
    case 'append':
      return run(disk.text(from) === '' ? ['rm', from] : ['mv', from, to]);
    case 'discard':
      return run(['rm', from]);
    case 'finish':
      return run(['mv', from, to]);
    default:
      return unknown('step of a copy');
  }
};

const notSimulated: Program = () => unknown('script');

/** `kubeadm/commands.ts` replaces some of these on the hosts of kubeadm. */
const scripts: Readonly<Record<ScriptName, Program>> = {
  'module-environment': moduleEnvironment,
  'cluster-look': clusterLook,
  'save-snapshot': saveSnapshot,
  'snapshot-sums': ([path = ''], { machine }) => sumsOf(machine.disk.get(path)),
  'file-bytes': ([path = '', position, length], { machine }) =>
    bytesOf(machine.disk.get(path)).subarray(Number(position)).subarray(0, Number(length)).toString('base64'),
  'copy-database': copyDatabase,
  'copy-file': ([to = '', mode = '', from = ''], { run }) => run(['install', '-m', mode, '-T', '--', from, to]),
  'read-umask': () => '0022\n',
  'examine-node': examineNode,
  'follow-paths': followPaths,
  'inspect-copy-place': inspectCopyPlace,
  'inspect-start': inspectStart,
  // The machines have no load, and run no other programs that could log something.
  'watch-load': () => '',
  'look-closer': () => '',
  'list-restarts': ([what], shell) => comingRestarts(shell, what === 'processes'),
  'list-databases': listDatabases,
  'list-surroundings': listSurroundings,
  'read-member-data': readMemberData,
  'read-settings': readSettings,
  'list-pids-outside-pods': (_, { machine }) => (machine.server ? `${machine.pids.get(machine.etcdUnit)}\n` : ''),
  'find-platform': findPlatform,
  'certificates-in': ([path = ''], { machine }) => machine.disk.text(path) ?? '',
  'snapshot-schedule': readSchedule,
  // The API servers of the model write no log.
  'api-server-error': () => '',
  'find-api-server': (_, { machine }) =>
    `pid=${machine.pids.get(API_SERVER_UNIT) ?? ''}\n${showUnit(machine, API_SERVER_UNIT, 'LoadState,ExecStart')}`,
  'pattern-matches': ([path = ''], { machine }) => succeedsIf(machine.disk.find(path) !== undefined),
  'file-details': ([path = '', sum], { machine }) =>
    `rw-\n8 4096 0 0\n${sum && checksumOf(machine.disk.get(path), sum.replace('sum', ''))}\n\n\n`,
  'test-restore': testRestore,
  ...certificateScripts,
  'try-settings': trySettings,
  'changed-since-start': changedSinceStart,
  'put-in-place': putRestoredInPlace,
  'replace-copy': replaceCopy,
  'copy-in-parts': copyInParts,
  'copy-with-progress': ([, ...words], { run }) => run(['rsync', ...words]),
  'make-private-directory': ([path = ''], { run }) => run(['mkdir', '-p', '-m', '700', path]),
  // Only the hosts of kubeadm get these.
  'examine-pod': notSimulated,
  'failing-kubelet': notSimulated,
  'find-image-program': notSimulated,
  'join-control-plane': notSimulated,
  'list-own-pids': notSimulated,
  'preview-manifests': notSimulated,
  'read-control-plane': notSimulated,
  'read-manifests': notSimulated,
  'read-pod-log': notSimulated,
  'read-static-pod': notSimulated,
  'restart-waiting-kubelet': notSimulated,
  'save-pod-log': notSimulated,
  'signal-own-process': notSimulated,
  // These need real programs or real files.
  'check-export-host': notSimulated,
  'export-objects': notSimulated,
  'gather-facts': notSimulated,
  'link-directory': notSimulated,
  'list-copies': notSimulated,
  'make-scratch': notSimulated,
  'old-data': notSimulated,
  'open-copy': notSimulated,
  'run-ansible': notSimulated,
  'unpack-snapshot': notSimulated,
};

export const sh: Program = ([, text = '', , ...words], shell) => {
  return scripts[nameOfScript(text) ?? unknown('script')](words, shell);
};
