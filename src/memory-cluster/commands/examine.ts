// Simulates the scripts that read how etcd is started on a host and why it is not running.

import { holdsPrivateKey, NO_KEY } from '../../facts/certificate.ts';
import { LATER_FACTS } from '../../facts/host/host-facts.ts';
import { publicKeyOf } from '../certificates.ts';
import type { Machine } from '../machine.ts';
import { dataPaths, flagsOf } from '../settings.ts';
import { launchOf, readUnit, startScriptOf } from '../units.ts';
import { bytesOf, firstRecordsOf } from './bytes.ts';
import { lines, type Program, section } from './program.ts';
import { showUnit } from './systemd.ts';

/** A line of `journalctl --output=short-precise` in UTC. */
export function journalLine(atMs: number, text: string): string {
  const [, day, month] = new Date(atMs).toUTCString().split(' ');
  return `${month} ${day} ${new Date(atMs).toISOString().slice(11, 23)}000 node ${text}`;
}

const textSection = (title: string, text = ''): string => section(title, text === '' ? [] : text.trimEnd().split('\n'));

export const findPlatform: Program = ([releaseFile = ''], { machine }) => {
  if (machine.disk.find(releaseFile)) return 'bcm\n';
  return machine.pids.has(machine.etcdUnit) ? 'unit\n' : '';
};

export const readSettings: Program = ([name = ''], { machine }) => {
  const { disk, etcdLaunch } = machine;
  const unit = name.endsWith('.service') ? name : `${name}.service`;
  const file = (kind: string, path: string): string => {
    if (!machine.mayRead(path)) return textSection(`unreadable ${path}`);
    return disk.find(path) ? textSection(`${kind} ${path}`, disk.text(path)) : '';
  };
  const written = readUnit(disk, machine.unitFolders, unit, machine.hostname);
  const units = [machine.unit(unit), written].filter(one => one !== undefined);
  const launches = [...units.map(one => launchOf(one, disk)), ...(machine.server ? [etcdLaunch] : [])];
  const configFiles = launches.flatMap(({ argv }) => /-config-file[= ](\S+)/.exec(argv.join(' '))?.[1] ?? []);
  const properties = 'LoadState,ActiveState,MainPID,FragmentPath,ExecStart,User,Environment,EnvironmentFiles';
  return [
    textSection('loaded ', showUnit(machine, unit, properties)),
    textSection('hostname', machine.hostname),
    written && startScriptOf(written, disk) ? textSection('script', written.command[0]) : '',
    ...machine.unitFolders.map(folder => file('unit', `${folder}/${unit}`)),
    ...(written?.dropIns ?? []).map(path => file('drop-in', path)),
    processSections(machine),
    ...[...new Set(units.flatMap(one => one.environmentFiles))].map(path => file('environment-file', path)),
    ...[...new Set(configFiles)].map(path => file('config-file', path)),
    textSection('end'),
  ].join('');
};

function processSections({ server, pids, etcdUnit, etcdLaunch, login }: Machine): string {
  if (!server) return '';
  const pid = pids.get(etcdUnit);
  const variables = [...etcdLaunch.environment].map(([name, value]) => `${name}=${value}`);
  const environment =
    login === 'unprivileged'
      ? textSection(`unreadable-environment /proc/${pid}/environ`)
      : textSection('environment ', lines(variables.filter(line => line.startsWith('ETCD_'))));
  return textSection(`arguments ${pid}`, lines(etcdLaunch.argv)) + textSection('directory ', '/') + environment;
}

/** Simulates the output of the `MEMBER_DATA` script. */
function memberData(machine: Machine, directory: string, wal: string): readonly string[] {
  const { disk, lacks } = machine;
  const find = (path: string) => (machine.mayRead(path) ? disk.find(path) : undefined);
  const [segment] = find(wal) ? disk.below(wal).values() : [];
  const oldestMs = lacks.has('creation-times') ? segment?.modifiedAtMs : find(wal)?.createdAtMs;
  const nested = (find(directory) ? disk.names(directory) : []).filter(
    name => !name.startsWith('.') && find(`${directory}/${name}/member/wal`),
  );
  return [
    machine.mayRead(wal) ? '' : 'denied=yes',
    `wal=${segment ? bytesOf(segment).toString('hex') : ''}`,
    `written=${(find(`${directory}/member/snap/db`)?.modifiedAtMs ?? 0) / 1000}`,
    `created=${Math.min(oldestMs ?? 0, segment?.modifiedAtMs ?? 0) / 1000}`,
    segment?.kind === 'log' && !lacks.has('first-segment') ? `first-records=${firstRecordsOf(segment.log)}` : '',
    ...nested.map(name => `nested=${directory}/${name}`),
    disk.mountPoints.get(directory) === false ? `unmounted=${directory}` : '',
  ];
}

export const readMemberData: Program = ([directory = '', wal = ''], { machine, cluster }) =>
  lines([
    `clock=${Math.floor(cluster.clock.now() / 1000)}`,
    `addresses=${machine.address}`,
    ...memberData(machine, directory, wal),
    'end=yes',
  ]);

export const examineNode: Program = ([directory = '', wal = '', file, , ...certificates], { machine, cluster }) => {
  const { disk } = machine;
  const nowMs = cluster.clock.now();
  const [segment] = machine.mayRead(wal) && disk.find(wal) ? disk.below(wal).values() : [];
  const members = segment?.kind === 'log' ? segment.log.members : machine.loggedMembers;
  const journal = machine.login === 'unprivileged' || machine.etcdUnit !== 'etcd.service' ? [] : machine.journal;
  const readyAtMs = machine.server?.readyAtMs;
  const sections = {
    clock: `${nowMs / 1000}\n${machine.uptimeMs / 1000} 0`,
    addresses: machine.address,
    'missing-programs': machine.lacks.has('openssl') ? 'openssl' : '',
    ports: machine.server ? '094B\n094C' : '',
    unit: `${showUnit(machine, 'etcd.service', 'Type,LoadState,ActiveState,SubState,Result,MainPID,UnitFileState,InactiveExitTimestampMonotonic')}file=${file}`,
    data: lines([
      `directory=${directory}`,
      `there=${disk.find(directory) ? 'yes' : 'no'}`,
      ...memberData(machine, directory, wal),
      `file-system=${disk.mountPoints.get(directory) ? directory : '/'}`,
      `type=ext4\nsize-kib=50000000\nfree-kib=${machine.isFull ? 0 : 40_000_000}`,
    ]),
    ...certificateSections(machine, 'server', certificates.slice(0, 3)),
    ...certificateSections(machine, 'peer', certificates.slice(3)),
    log: lines([
      ...members.map(({ id, peerUrls }) =>
        journalLine(machine.etcdStartedAtMs, `etcd[12]: added member ${id} [${peerUrls.join(' ')}] to cluster`),
      ),
      ...journal.map(({ atMs, source, text }) =>
        journalLine(atMs, `${source === 'etcd' ? 'etcd[12]' : 'systemd[1]'}: ${text}`),
      ),
      ...(readyAtMs === undefined ? [] : [journalLine(readyAtMs, 'etcd[12]: ready to serve client requests')]),
    ]),
  };
  if (!machine.lacks.has('journalctl')) return wholeExamination(sections);
  return wholeExamination({ ...sections, log: '', 'log-error': 'journalctl is not installed' });
};

/** Prints the sections of an examination that has delivered every fact for which it has no error. */
export function wholeExamination(sections: Readonly<Record<string, string | undefined>>): string {
  const later = LATER_FACTS.filter(fact => !(`${fact}-error` in sections));
  const delivered = ['data', ...later].map(fact => [`delivered-${fact}`, '']);
  const all = [...Object.entries(sections), ...delivered];
  return lines(all.map(([name, text = '']) => `== ${name}\n|${text.replaceAll('\n', '\n|')}`));
}

function certificateSections(machine: Machine, kind: string, [cert, authority, key]: readonly string[]): object {
  const read = (path = ''): string => (machine.mayRead(path) && machine.disk.text(path)) || '';
  if (!cert) return {};
  const lacksKey = key && machine.mayRead(key) && !holdsPrivateKey(read(key));
  return {
    [`${kind}-certificate`]: read(cert),
    [`${kind}-authority`]: read(authority),
    [`${kind}-key`]: lacksKey ? NO_KEY : (publicKeyOf(read(key)) ?? ''),
  };
}

export const inspectStart: Program = ([, , , , , , ...words], { machine }) => {
  const { disk, server, login, installedVersion, etcdStartedAtMs, etcdLaunch } = machine;
  if (login === 'unprivileged') return '';
  const ofFiles = words.flatMap(word => {
    const path = word.slice(word.indexOf(':') + 1);
    const file = disk.find(path);
    if (!file) return `${word.startsWith('read:') ? 'missing' : 'absent'}=${path}`;
    return server && file.modifiedAtMs > etcdStartedAtMs ? `changed=${path}` : [];
  });
  const database = `${dataPaths(flagsOf(etcdLaunch, disk)).snap}/db`;
  return lines([
    server?.settings.version === installedVersion ? '' : 'program=other',
    ...(server?.isReady && !disk.find(database)
      ? [`deleted=${database}`, `open-database=${machine.openDatabase}`]
      : []),
    ...ofFiles,
    'end=yes',
  ]);
};
