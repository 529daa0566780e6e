import type { Form } from '../../../core/ansible/forms.ts';
import { Cancelled } from '../../../core/failure.ts';
import type { Risk, SnapshotEvidence } from '../../../core/guard.ts';
import {
  type Clock,
  type Host,
  type LocalFiles,
  type Out,
  type PeerOptions,
  PRIVATE_KEY,
  type Probe,
  type Progress,
  type RunOptions,
  type TaskHost,
} from '../../../core/host.ts';
import { AS_ROOT, type Login } from '../../../core/inventory.ts';
import { computeOnce, type ReadPolicy } from '../../../core/survey/cluster-cache.ts';
import type { Connection, Job } from '../../../core/transport.ts';
import { isWithin } from '../../../core/units/paths.ts';
import type { Value } from '../../../core/value.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import type { Reach } from '../../../host/cache-rules.ts';
import { logIn, noteUp } from '../../../host/down-hosts.ts';
import { noteChange } from '../../../host/read-cache.ts';
import { readCommand } from '../../../host/read-command.ts';
import { outlastStall, passOverIfUrgent } from '../../../host/stalls.ts';
import { type StorageFolder, whileStorageAnswers } from '../../../host/storage.ts';
import { programOf } from '../../../host/timeouts.ts';
import type { RunDeps } from '../../run-deps.ts';
import type { Connections } from './connections.ts';
import { loginOfGuards, loginOfPeers } from './login.ts';

/** The environment variables of a command. */
export type Environment = Readonly<Record<string, string>>;

/** The information about a task that is available to its module. */
export interface TaskContext {
  readonly host: TaskHost;
  localPath(path: string): string;
  /** Returns a variable's value on the task's host. */
  variable(name: string): Value | undefined;
  readonly leavesWaitsToRun: boolean;
  isChosenByUser(parameter: string): boolean;
}

/** The settings that all probes and hosts of one attempt share. */
export interface ConnectionOptions {
  readonly connections: Connections;
  /** The task's ID, for the names of its jobs. */
  readonly task: string;
  /** The ID for the only job that changes something, if the journal has recorded it in advance. */
  readonly jobId?: string;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** True in check mode and in a dry run. */
  readonly check: boolean;
  readonly diff?: true | undefined;
  readonly takesRecentReadings?: true | undefined;
  /** How far the effect of the commands can reach. By default, they may change any host. */
  readonly reach?: Reach;
  /** Sets `Job.isPipelined` on read-only jobs. */
  readonly isPipelined?: true;
  /** A time limit of the user's. A command that has stalled for this long is not repeated. */
  readonly userLimitMs?: number | undefined;
  /** True if the task does not wait for this host when it seems to be off. Guards and proofs have no such function. */
  mayBeDown?(host: string): boolean;
  readonly assumed: readonly Risk[];
  readonly evidence?: readonly SnapshotEvidence[];
  /** The user and connection settings. If absent, the inventory's are used. */
  readonly login?: Login | undefined;
  /**
   * Environment variables for all of the task's commands. Guards and locks ignore these variables, so that a playbook
   * cannot mislead their checks.
   */
  readonly environment?: Environment | undefined;
  /** The working directory of the task's commands on one host. */
  readonly folder?: { readonly host: string; readonly path: string };
  /** The directories whose storage is watched during a job that names them. By default, it is the platform's. */
  readonly storage?: readonly StorageFolder[];
  /** The local files that the task refers to, if any. */
  readonly files?: LocalFiles;
  readonly paramsForm?: Form | undefined;
  /** True if a module connects to a host other than its task's. That host's own `ansible_become` then applies. */
  readonly isPeer?: true;
  /** The context of the current task. It is absent for commands that run outside of any task. */
  readonly ofTask?: TaskContext;
  /** Called before each command or write that may change a host. */
  beforeChange?(host: string): Promise<void>;
  /** Called just before such a command is sent, and again if a stall has kept it from reaching the host. */
  beforeSending?(isAfterStall: boolean): Promise<void>;
  progress(progress: Progress): void;
  holdsSecret?(text: string): boolean;
}

/** Returns the options for commands of the run itself. `purpose` stands for the task in the names of their jobs. */
export function optionsOutsideTasks(
  purpose: string,
  { connections, deps: { abort: signal, clock } }: { readonly connections: Connections; readonly deps: RunDeps },
): ConnectionOptions {
  const login = connections.defaultLogin;
  return { connections, login, task: purpose, signal, clock, check: false, assumed: [], progress: () => {} };
}

/** Read-only access to a host. There is no method that changes anything. */
export function probeOf(name: string, connectionOptions: ConnectionOptions): Probe {
  const { connections, signal, ofTask } = connectionOptions;
  const { vars, etcdVars } = connections.inventoryHost(name);
  return {
    name,
    signal,
    clock: connectionOptions.clock,
    check: connectionOptions.check,
    readPolicy: readPolicyOf(connectionOptions),
    ...withoutUndefined({
      frozen: connections.frozen || undefined,
      keepsAnswers: connections.keepsAnswers,
      diff: connectionOptions.diff,
      paramsForm: connectionOptions.paramsForm,
    }),
    assumed: connectionOptions.assumed,
    evidence: connectionOptions.evidence ?? [],
    read: command =>
      retryOnStall(name, connectionOptions, command.argv, true, attempt =>
        execute(name, connectionOptions, {
          ...folderOn(name, connectionOptions),
          ...withVariables(command, connectionOptions),
          // The command may be slow, rather than stalled.
          ...(attempt > 1 && command.timeoutMs !== undefined && { timeoutMs: 2 * command.timeoutMs }),
          isPipelined: connectionOptions.isPipelined,
          id: connections.nextJob(name, connectionOptions.task),
          signal,
        }),
      ),
    readFile: path =>
      retryOnStall(name, connectionOptions, ['cat'], true, async () => {
        const connection = await connectionTo(name, routeFor([path], connectionOptions));
        return await withStorageWatch(name, connectionOptions, [path], stop => connection.readFile(path, stop));
      }),
    peer: (peer, options) => probeOf(peer, forPeers(connectionOptions, options)),
    group: group => connections.inventory.groups.get(group) ?? [],
    hostAt: nameOrAddress => connections.hostAt(nameOrAddress),
    learnAddresses: async hosts => await connections.learnAddresses?.(probeOf(name, connectionOptions), hosts),
    dataPathsOn: async host => await connections.readDataPaths?.(probeOf(name, connectionOptions), host),
    progress: progress => connectionOptions.progress(progress),
    ...(connectionOptions.holdsSecret ? { holdsSecret: connectionOptions.holdsSecret } : {}),
    memo: async (key, compute) =>
      await computeOnce(connections.clusterCache, `${name}\0${key}${cacheKeySuffix(connectionOptions)}`, compute),
    cluster: connections.clusters[0],
    clusters: connections.clusters,
    platform: connections.platform,
    caller: connections.caller,
    clusterCache: connections.clusterCache,
    files: connectionOptions.files ?? new Map(),
    ...(ofTask
      ? { taskHost: ofTask.host, isChosenByUser: ofTask.isChosenByUser, leavesWaitsToRun: ofTask.leavesWaitsToRun }
      : {}),
    localPath: path => ofTask?.localPath(path) ?? path,
    setting: variable => {
      const value = etcdVars?.[variable] ?? (name === ofTask?.host.name ? ofTask.variable(variable) : vars[variable]);
      return typeof value === 'string' ? value : undefined;
    },
  };
}

function readPolicyOf({ connections, check, takesRecentReadings }: ConnectionOptions): ReadPolicy {
  if (connections.frozen) return 'frozen';
  if (check) return 'dry-run';
  return takesRecentReadings ? 'recent' : 'anew';
}

/** Access that can change a host; only `apply` in a real run gets one. */
export function hostOf(name: string, connectionOptions: ConnectionOptions): Host {
  const { connections, signal } = connectionOptions;
  return {
    ...probeOf(name, connectionOptions),
    run: async (argv: readonly string[], { stop, cleansUp, ...options }: RunOptions = {}) => {
      const signals = [cleansUp ? [] : signal, stop ?? []].flat();
      const send = () =>
        execute(name, connectionOptions, {
          ...folderOn(name, connectionOptions),
          ...withVariables(options, connectionOptions),
          argv,
          id: connectionOptions.jobId ?? connections.nextJob(name, connectionOptions.task, true),
          signal: stop || cleansUp ? AbortSignal.any(signals) : signal,
          onOutput: options.showsOutput
            ? (text: string) => connectionOptions.progress({ text, isOutput: true })
            : undefined,
        });
      // A clean-up must not depend on the verdict on the change that it follows.
      const { beforeSending: _, ...unguarded } = connectionOptions;
      return await sendChange(name, cleansUp ? unguarded : connectionOptions, argv, send);
    },
    writeFile: async (path, bytes, mode) => {
      await sendChange(name, connectionOptions, ['cat'], async () => {
        const connection = await connectionTo(name, routeFor([path, bytes], connectionOptions));
        const write = (stop: AbortSignal) => connection.writeFile(path, bytes, mode, stop);
        await withStorageWatch(name, connectionOptions, [path], write);
      });
    },
    peer: (peer, options) => hostOf(peer, forPeers(connectionOptions, options)),
  };
}

async function sendChange<T>(
  host: string,
  options: ConnectionOptions,
  argv: readonly string[],
  send: () => Promise<T>,
): Promise<T> {
  const { connections, beforeChange, beforeSending, reach = 'site' } = options;
  const changed = (): void => noteChange(connections.clusterCache, host, reach);
  await beforeChange?.(host);
  await beforeSending?.(false);
  // quorate's own keys are written under a condition, or with the same effect each time.
  return await retryOnStall(host, options, argv, reach === 'own-keys', async attempt => {
    if (attempt > 1 && beforeSending) {
      // A harmless command waits for the end of the stall, which would otherwise outdate the new verdict too.
      await probeOf(host, options).read(readCommand(['true']));
      await beforeSending(true);
    }
    changed();
    return await send().finally(changed);
  });
}

async function retryOnStall<T>(
  host: string,
  options: ConnectionOptions,
  argv: readonly string[],
  isRepeatable: boolean,
  send: (attempt: number) => Promise<T>,
): Promise<T> {
  const { clock, signal, login, userLimitMs, progress } = options;
  const { clusterCache } = options.connections;
  const mayBeDown = (): boolean => options.mayBeDown?.(host) ?? passOverIfUrgent(clusterCache, host);
  const request = { host, login, program: programOf(argv), isRepeatable, userLimitMs, mayBeDown, progress };
  const result = await outlastStall({ clock, signal, clusterCache }, request, send);
  noteUp(clusterCache, host);
  return result;
}

async function execute(name: string, connectionOptions: ConnectionOptions, job: Job): Promise<Out> {
  const { argv, input = '', cwd = '', environment = {} } = job;
  const route = routeFor([argv.join(' '), input, cwd, ...Object.values(environment)], connectionOptions);
  const connection = await connectionTo(name, route);
  if (job.timeoutMs !== undefined) return await connection.execute(job);
  const options = { ...connectionOptions, signal: job.signal };
  return await withStorageWatch(name, options, argv, signal => connection.execute({ ...job, signal }));
}

/** Ends work without a time limit if one of its `words` is a path on storage that stops answering. */
function withStorageWatch<T>(
  name: string,
  connectionOptions: ConnectionOptions,
  words: readonly string[],
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { isPipelined: _, storage, ...options } = connectionOptions;
  const { signal, connections } = options;
  const { sharedStorage } = connections.platform;
  const folders = storage ?? (sharedStorage === undefined ? [] : [{ path: sharedStorage }]);
  const used = new Map<string, StorageFolder>();
  for (const folder of connections.frozen ? [] : folders) {
    const path = words.find(word => isWithin(word, folder.path));
    if (path !== undefined && !used.has(path)) used.set(path, { ...folder, path });
  }
  if (used.size === 0) return work(signal);
  return whileStorageAnswers(probeOf(name, options), [...used.values()], stop => work(AbortSignal.any([signal, stop])));
}

/**
 * Returns the connection to a host. The signal also cancels the wait for it, so that a task's `timeout` applies even if
 * the host does not answer.
 */
export async function connectionTo(name: string, connectionOptions: ConnectionOptions): Promise<Connection> {
  const { connections, login: given, signal, isPeer, ofTask, check, clock } = connectionOptions;
  const { clusterCache } = connections;
  // A task's login includes `ansible_become` only for its own host, so apply it here for others.
  const asRoot = (isPeer || !ofTask) && connections.inventoryHost(name).becomesRoot;
  const login = asRoot ? { become: AS_ROOT, ...given } : given;
  let stop = (): void => {};
  const stopped = new Promise<never>((_, reject) => {
    stop = () => reject(new Cancelled(`cancelled while connecting to ${name}`));
  });
  signal.addEventListener('abort', stop, { once: true });
  // A real run relies on an earlier failure only if the host's etcd is silent too.
  const readPolicy = check || clusterCache.unresponsive.has(name) ? readPolicyOf(connectionOptions) : 'anew';
  const key = JSON.stringify([name, login]);
  try {
    const connecting = logIn({ name, clock, clusterCache, readPolicy }, key, lastFailure =>
      connections.to(name, login, lastFailure),
    );
    return await Promise.race([connecting, stopped]);
  } finally {
    signal.removeEventListener('abort', stop);
  }
}

/** The maximum size of a request through a gateway, which keeps a copy for each of its hosts. */
const MAX_BROADCAST_BYTES = 2 ** 20;

/**
 * All hosts behind a gateway receive what is sent to one of them, so secrets and large files take a direct connection.
 */
function routeFor(payload: readonly (string | Uint8Array)[], connectionOptions: ConnectionOptions): ConnectionOptions {
  const { connections, holdsSecret } = connectionOptions;
  if (!connections.usesGateways) return connectionOptions;
  const isSecret = (text: string) => PRIVATE_KEY.test(text) || holdsSecret?.(text) === true;
  const isDirect = payload.some(part => part.length > MAX_BROADCAST_BYTES || isSecret(Buffer.from(part).toString()));
  return isDirect ? withoutGateways(connectionOptions) : connectionOptions;
}

/**
 * Returns the options with a direct connection, for traffic that must not depend on ClusterShell's gateways or be
 * visible to them.
 */
export function withoutGateways(connectionOptions: ConnectionOptions): ConnectionOptions {
  if (!connectionOptions.connections.usesGateways) return connectionOptions;
  return { ...connectionOptions, login: { ...connectionOptions.login, isDirect: true } };
}

/**
 * Returns the connection options for guards and locks, which connect directly, ignore the task's environment, never
 * switch to a less privileged user, and make their own readings.
 */
export function withoutTaskOptions({
  environment: _environment,
  folder: _folder,
  userLimitMs: _userLimitMs,
  mayBeDown: _mayBeDown,
  takesRecentReadings: _takesRecentReadings,
  login,
  ...connectionOptions
}: ConnectionOptions): ConnectionOptions {
  const { connections } = connectionOptions;
  const own = login && loginOfGuards(login);
  return withoutGateways({
    ...connectionOptions,
    login: connections.checksUseSudo ? { ...own, become: AS_ROOT } : own,
  });
}

function forPeers(connectionOptions: ConnectionOptions, options?: PeerOptions): ConnectionOptions {
  const peerOptions: ConnectionOptions = options ? connectionOptions : { ...connectionOptions, isPeer: true };
  if (!connectionOptions.login) return peerOptions;
  const { become, ...login } = loginOfPeers(connectionOptions.login);
  return { ...peerOptions, login: { ...login, ...(become && !options ? { become } : {}) } };
}

const folderOn = (name: string, { folder }: ConnectionOptions): Pick<RunOptions, 'cwd'> =>
  folder?.host === name ? { cwd: folder.path } : {};

/** Environment variables that a module sets for a command override the task's. */
function withVariables<T extends RunOptions>(options: T, { environment }: ConnectionOptions): T {
  return environment ? { ...options, environment: { ...environment, ...options.environment } } : options;
}

/** Returns a cache key suffix, so that values are shared only between equal environments, logins and folders. */
function cacheKeySuffix({ environment, login, folder }: ConnectionOptions): string {
  return environment || login || folder ? `\0${JSON.stringify([environment, login, folder])}` : '';
}
