// Decides whether etcd would start on a host. Only proven obstacles are reported, because each one makes the guard
// refuse a restart.

import { posix } from 'node:path';
import { shellCommand } from '../../../core/manual-steps.ts';
import type { EtcdSettings, HostSettings, StartConditions } from '../../../core/platform/settings.ts';
import { describeShadowing } from '../settings.ts';
import type { LockingProcess, StartFacts } from './facts.ts';
import { describeListenClash } from './listen-clash.ts';
export interface StartObstacle {
  readonly kind: 'data' | 'settings' | 'file' | 'limit' | 'version' | 'starter';
  /** The reason why etcd would not start, worded to follow "because". */
  readonly why: string;
  /** An instruction that tells the user how to fix the problem. */
  readonly fix: string;
  /** A shell command that fixes the problem when run on the host. */
  readonly command?: string;
  /** Further shell commands for the host, which show the problem or complete the fix. */
  readonly choices?: readonly { readonly purpose: string; readonly command: string }[];
  /** The file that is missing or unusable. */
  readonly path?: string;
}

const THEN_RELOAD = [{ purpose: 'Then', command: 'systemctl daemon-reload' }];

/** Returns the settings on disk, which take effect after a reboot at the latest. */
export const writtenSettings = ({ afterReload, nextStart }: HostSettings): EtcdSettings | undefined =>
  afterReload ?? nextStart;

/** Returns the settings on disk, or undefined if a script or a shell might start etcd with different ones. */
export function certainSettings(host: HostSettings, facts: StartFacts): EtcdSettings | undefined {
  const settings = writtenSettings(host);
  if (settings?.program === undefined || facts.hasWrapper || host.containerLauncher !== undefined) return undefined;
  const isComputed = [...settings.flags.values()].some(({ value }) => /[$`%]/.test(value));
  return isComputed || host.unreadable.length > 0 ? undefined : settings;
}

export function findStartObstacles(host: HostSettings, facts: StartFacts): readonly StartObstacle[] {
  const { conditions } = host;
  const settings = certainSettings(host, facts);
  const defects = settingsDefects(host, facts);
  const found = [...deletedData(facts), ...stoppedStarter(conditions), ...missingRuntime(facts), ...defects];
  // Skip the file checks if the settings are broken, because their paths would be wrong.
  if (!settings || !conditions || defects.length > 0) return found;
  if (conditions.usesFilesAsTheyAre)
    found.push(
      ...unusableFiles(facts, conditions, settings),
      ...displacedData(facts, settings, host.running),
      ...lockedBy(facts.lockHolder, 'database'),
      ...lockedBy(facts.logLockHolder, 'write-ahead log'),
      ...foreignAddresses(facts, settings),
    );
  return [
    ...found,
    ...clashingUrls(settings),
    ...endlessStart(conditions, settings),
    ...harmfulHook(conditions),
    ...tightLimits(facts, conditions),
  ];
}

function clashingUrls({ values }: EtcdSettings): readonly StartObstacle[] {
  const why = describeListenClash(flag => values.get(flag)?.value);
  return why === undefined ? [] : [{ kind: 'settings', why, fix: 'remove one of the two, or give it another port' }];
}

/** With these types of unit, systemd waits for something that etcd never does: to exit, or to register with D-Bus. */
const UNSUITABLE_TYPES = ['forking', 'oneshot', 'dbus'];

function endlessStart({ properties }: StartConditions, { program }: EtcdSettings): readonly StartObstacle[] {
  const type = properties.get('Type') ?? '';
  const timeout = properties.get('TimeoutStartUSec') ?? '';
  // A shell in between may put etcd into the background.
  const isDirect = properties.get('ExecStart') === program;
  if (!UNSUITABLE_TYPES.includes(type) || !isDirect || !/^[1-9]/.test(timeout)) return [];
  const why = `its unit has Type=${type}, so systemd never sees the start succeed, and ends etcd after ${timeout}`;
  return [{ kind: 'limit', why, fix: 'set Type=notify', choices: THEN_RELOAD }];
}

function harmfulHook({ harmfulHook: why }: StartConditions): readonly StartObstacle[] {
  if (why === undefined) return [];
  return [{ kind: 'limit', why, fix: 'take that command out of the unit', choices: THEN_RELOAD }];
}

export function deletedData({ deleted }: StartFacts): readonly StartObstacle[] {
  const [path] = deleted;
  if (path === undefined) return [];
  const what = path.endsWith('.wal') ? 'write-ahead log' : 'database';
  const why = `its ${what} in ${posix.dirname(path)} was deleted while it runs`;
  return [{ kind: 'data', why, fix: 'replace the member while it still runs' }];
}

function stoppedStarter(conditions: StartConditions | undefined): readonly StartObstacle[] {
  const unit = conditions?.stoppedStarter;
  if (unit === undefined) return [];
  const choices = [{ purpose: 'If it does not stay up, see why', command: `journalctl -u ${unit} -n 30` }];
  return [
    { kind: 'starter', why: `${unit} does not run`, fix: `start ${unit}`, choices, command: `systemctl start ${unit}` },
  ];
}

function missingRuntime({ missingRuntime: runtime }: StartFacts): readonly StartObstacle[] {
  if (runtime === undefined) return [];
  const why = `${runtime}, which starts and stops its container, is missing or cannot be run`;
  return [{ kind: 'file', why, fix: `install ${runtime} again` }];
}

/** If a member runs with one of these settings, it also needs that setting to restart. */
const ESSENTIAL = [
  'data-dir',
  'listen-peer-urls',
  'listen-client-urls',
  'cert-file',
  'key-file',
  'peer-cert-file',
  'peer-key-file',
];

function settingsDefects(host: HostSettings, facts: StartFacts): readonly StartObstacle[] {
  const defect = host.conditions?.defect;
  if (defect !== undefined)
    return [
      { kind: 'settings', why: defect, fix: 'repair that file; those of the other members can serve as a model' },
    ];
  const shadowing = describeShadowing(host);
  if (shadowing !== undefined) return [{ kind: 'settings', why: shadowing, fix: 'remove one of the two' }];
  const settings = certainSettings(host, facts);
  const edited = [...facts.changed, ...facts.absent].filter(path => host.conditions?.settingsFiles.includes(path));
  if (!settings || edited.length === 0) return [];
  const usesTls = [...settings.peerUrls, ...settings.clientUrls].every(url => url.startsWith('https:'));
  const needed = ESSENTIAL.filter(name => usesTls || !name.endsWith('-file'));
  const lost = needed.filter(name => host.running?.values.has(name) && !settings.values.has(name));
  if (lost.length === 0) return [];
  const why = `its settings in ${edited.join(', ')} no longer have --${lost.join(', --')}`;
  return [
    {
      kind: 'settings',
      why,
      fix: `put them back; the process still has them in /proc/${host.conditions?.pid}/environ and cmdline`,
    },
  ];
}

function unusableFiles(facts: StartFacts, { user }: StartConditions, settings: EtcdSettings): readonly StartObstacle[] {
  const found: StartObstacle[] = [];
  const label = (path: string): string => {
    const [name] = [...settings.values].find(([, { value }]) => value === path) ?? [];
    return name === undefined ? path : `${path} (--${name})`;
  };
  const fix = 'put that file back, or correct the setting that names it';
  for (const path of facts.missing) found.push({ kind: 'file', path, why: `${label(path)} is missing`, fix });
  for (const path of facts.empty) found.push({ kind: 'file', path, why: `${label(path)} is empty`, fix });
  for (const path of facts.encrypted)
    found.push({
      kind: 'file',
      why: `${label(path)} is protected by a passphrase, which etcd cannot ask for`,
      fix: 'replace it by the plain key',
      choices: [{ purpose: 'To print that', command: shellCommand(['openssl', 'pkey', '-in', path]) }],
    });
  for (const path of facts.unexecutable)
    found.push({
      kind: 'file',
      why: `${path} is not executable`,
      fix: 'make it executable',
      command: shellCommand(['chmod', 'a+x', path]),
    });
  for (const mountPoint of facts.noexec)
    found.push({
      kind: 'file',
      why: `its program is on ${mountPoint}, which is mounted with noexec`,
      fix: 'mount it with exec, also in /etc/fstab, and start etcd if it does not run',
      command: shellCommand(['mount', '-o', 'remount,bind,exec', mountPoint]),
    });
  for (const path of facts.crashing)
    found.push({
      kind: 'file',
      why: `${path} fails even when it is only asked for its version`,
      fix: 'install that program again, built for this processor and in the version that the member ran',
    });
  if (facts.unknownUser !== undefined)
    found.push({
      kind: 'file',
      why: `its user, ${user}, does not exist`,
      fix: 'create that user, or correct User= in the unit',
    });
  found.push(...deniedAccess(facts, user, settings));
  const [frozen] = facts.frozen;
  if (frozen !== undefined)
    found.push({
      kind: 'file',
      path: frozen,
      why: `${frozen} is immutable or on a read-only file system`,
      fix: 'make it writable, by removing its immutable flag or by mounting it again',
    });
  return found;
}

function deniedAccess(
  facts: StartFacts,
  user: StartConditions['user'],
  { dataDir, walDir }: EtcdSettings,
): readonly StartObstacle[] {
  const isBelow = (path: string, directory: string): boolean => `${path}/`.startsWith(`${directory}/`);
  const closed = facts.closed.filter(path => !isBelow(path, dataDir) && !isBelow(path, walDir));
  // Whether the files themselves are in order shows only once the directory above them is open.
  const isVisible = (path: string): boolean => !closed.some(directory => isBelow(path, directory));
  const found = closed.map(
    (directory): StartObstacle => ({
      kind: 'file',
      why: `its user, ${user}, may not enter ${directory}, and so cannot reach ${[...facts.unreadable, ...facts.unwritable].find(path => isBelow(path, directory))}`,
      fix: `let ${user} enter it`,
      choices: [
        { purpose: 'For that user only', command: shellCommand(['setfacl', '-m', `u:${user}:x`, directory]) },
        { purpose: 'If all users may', command: shellCommand(['chmod', 'a+x', directory]) },
      ],
    }),
  );
  const unreadable = facts.unreadable.filter(isVisible);
  if (unreadable.length > 0)
    found.push({
      kind: 'file',
      why: `its user, ${user}, may not read ${unreadable.join(', ')}`,
      fix: `give ${user} access`,
      choices: [{ purpose: 'To see the owners and modes', command: shellCommand(['namei', '-l', ...unreadable]) }],
    });
  const unwritable = facts.unwritable.find(isVisible);
  if (unwritable === undefined) return found;
  const directory = `${isBelow(unwritable, dataDir) ? dataDir : walDir}/`;
  const commands = [
    ['chown', '-R', `${user}:`, directory],
    ['chmod', '-R', 'u+rwX', directory],
  ];
  const why = `its user, ${user}, may not write to ${unwritable}`;
  return [
    ...found,
    {
      kind: 'file',
      why,
      fix: `give the data back to ${user}`,
      command: commands.map(words => shellCommand(words)).join(' && '),
    },
  ];
}

function displacedData(
  { displaced: [path], deleted }: StartFacts,
  written: EtcdSettings,
  running: EtcdSettings | undefined,
): readonly StartObstacle[] {
  // If the running process was started without the member's settings, the files that it has open are not the member's
  // data.
  const isForeignProcess = written.values.has('listen-peer-urls') && !running?.values.has('listen-peer-urls');
  if (path === undefined || deleted.length > 0 || isForeignProcess) return [];
  const why = `it has ${path} open, and would not find that file under ${path.endsWith('.wal') ? written.walDir : written.dataDir}`;
  return [{ kind: 'file', why, fix: 'undo the move, the mount or the change of the data directory' }];
}

function lockedBy(holder: LockingProcess | undefined, file: string): readonly StartObstacle[] {
  if (!holder) return [];
  const { pid, name } = holder;
  const why = `${name} (process ${pid}) holds the lock on its ${file}`;
  return [
    {
      kind: 'file',
      why,
      fix: 'let that process finish, or end it',
      choices: [{ purpose: 'To see what runs it', command: `systemctl status ${pid}` }],
    },
  ];
}

function foreignAddresses({ addresses }: StartFacts, { values }: EtcdSettings): readonly StartObstacle[] {
  if (addresses.length === 0) return [];
  const isForeign = (host: string): boolean => /^(?!127\.|0\.)[\d.]+$/.test(host) && !addresses.includes(host);
  for (const [name, { value, file = 'its settings' }] of values) {
    if (!/^listen-.*-urls$/.test(name)) continue;
    const foreign = value
      .split(',')
      .map(url => URL.parse(url)?.hostname ?? '')
      .find(isForeign);
    if (foreign === undefined) continue;
    const why = `--${name} has ${foreign}, but the addresses of the host are ${addresses.join(', ')}`;
    return [{ kind: 'settings', why, fix: `give the host that address back, or correct the URLs in ${file}` }];
  }
  return [];
}

/** etcd keeps this many file descriptors for itself, and accepts clients only with the rest. */
export const RESERVED_FILES = 150;
const LOG_SEGMENT_BYTES = 64_000_000;
/** Even an empty etcd needs more memory than this. */
const MIN_MEMORY_BYTES = 8 * 1024 ** 2;

function tightLimits({ memoryBytes }: StartFacts, { properties }: StartConditions): readonly StartObstacle[] {
  const memory = memoryBytes || MIN_MEMORY_BYTES;
  const needs = {
    LimitNOFILE: RESERVED_FILES + 1,
    LimitFSIZE: LOG_SEGMENT_BYTES,
    LimitAS: 1024 ** 3,
    LimitDATA: memory,
    MemoryMax: memory,
    MemoryLimit: memory,
  };
  return Object.entries(needs)
    .filter(([name, least]) => Number(properties.get(name)) < least)
    .map(([name, least]) => ({
      kind: 'limit',
      why: `its unit has ${name}=${properties.get(name)}, and etcd needs at least ${least}`,
      fix: 'raise or remove that limit',
    }));
}
