import { memoize } from '../../core/cache/memoize.ts';
import { AnswerLost, Cancelled, Failure } from '../../core/failure.ts';
import {
  type Clock,
  type Host,
  INPUT_FILE,
  type LocalFile,
  type LocalFiles,
  type Out,
  type RunOptions,
} from '../../core/host.ts';
import { computeOnce, newClusterCache } from '../../core/survey/cluster-cache.ts';
import type { TestedProbe } from '../../etcd/client/tested-probe.ts';
import { CLUSTER_LOOK, CONNECTING, FILE_BYTES, MODULE_ENVIRONMENT, PORT_OPEN } from '../../host/read-command.ts';
import { withoutScriptNames } from '../../host/scripts/named-script.ts';
import { READ_MEMBER_DATA } from '../../host/scripts/read-member-data.ts';
import { READ_SETTINGS } from '../../host/scripts/read-settings.ts';
import { START_PROPERTIES } from '../../host/systemd-unit.ts';
import { bcmCluster, USUAL_NAME } from '../../platforms/bcm/cluster.ts';
import { platformOf } from '../../platforms/registry.ts';
import type { Answer, ModuleCase } from './module-case.ts';

/** A record of the commands, file writes, progress messages and sleeps during a test case. */
export interface Recording {
  readonly runs: string[];
  readonly writes: Record<string, string>;
  readonly progress: string[];
  sleptMs: number;
}

/** Creates the first host of a case, which gives the scripted answers and records its commands. */
export function scriptedHost(scene: ModuleCase): { host: Host; recording: Recording } {
  const recording: Recording = { runs: [], writes: {}, progress: [], sleptMs: 0 };
  const hosts: NonNullable<ModuleCase['hosts']> = scene.hosts ?? { headnode: {} };
  const asked = new Map<string, number>();
  const check = scene.check ?? scene.assumed !== undefined;
  const cluster = bcmCluster(USUAL_NAME);
  const clusterCache = newClusterCache();
  const signal = new AbortController().signal;
  const startMs = scene.nowMs ?? Date.UTC(2026, 0, 1);
  const clock: Clock = {
    now: () => startMs + recording.sleptMs,
    sleep: async (ms, stop) => {
      // Let pending work run first.
      await moment();
      if (stop.aborted) throw new Cancelled('stopped');
      recording.sleptMs += ms;
    },
  };

  // A case that polls compares the same long commands again and again.
  const formOf = memoize(withoutScriptNames);

  const answer = (host: string, text: string): Out => {
    const answers = Object.entries(hosts[host]?.answers ?? {});
    const scripted = answers.find(([command]) => formOf(command) === formOf(text))?.[1] ?? notOfEtcd(text);
    if (scripted === undefined) throw new Error(`no answer is written for ${host}: ${text}`);
    // Commands that differ only in their timeout count as the same command.
    const key = `${host}\0${text.replace(/^timeout [\d.]+ /, '')}`;
    const times = asked.get(key) ?? 0;
    asked.set(key, times + 1);
    const first: Answer = typeof scripted === 'string' ? { stdout: scripted } : scripted;
    if (first.lost) throw new AnswerLost(host, `\`${text}\``, 'it does not answer');
    const next = first.later?.[Math.min(times, first.later.length) - 1];
    const usualOutput = text.includes(PORT_OPEN) ? CONNECTING : '';
    const { code = 0, stdout = usualOutput, stderr = '', durationMs = 1 } = times === 0 ? first : (next ?? first);
    return { code, stdout, stderr, durationMs };
  };

  const fileOn = (host: string, path: string): Uint8Array | undefined => {
    const text = recording.writes[`${host}: ${path}`] ?? hosts[host]?.files?.[path];
    return typeof text === 'string' ? new TextEncoder().encode(text) : text;
  };

  // A case that answers for the environment module scripts the whole discovery of the cluster.
  const commands = Object.values(hosts).flatMap(({ answers = {} }) => Object.keys(answers));
  const hasPlainEtcdctl = !commands.some(loadsEnvironmentModule);

  const make = (name: string): Host & TestedProbe => ({
    name,
    hasPlainEtcdctl,
    signal,
    clock,
    check,
    readPolicy: check ? 'dry-run' : 'anew',
    ...(scene.diff ? { diff: true } : {}),
    assumed: scene.assumed ?? [],
    holdsSecret: text => scene.secrets?.some(secret => text.includes(secret)) ?? false,
    read: async command =>
      partOfFile(command.argv, path => fileOn(name, path)) ?? answer(name, commandText(command.argv, command)),
    run: async (argv, options = {}) => {
      const text = commandText(argv, options);
      recording.runs.push(`${name}: ${text}`);
      // Yield long enough for concurrent watchers to poll once.
      await moment();
      return answer(name, text);
    },
    readFile: async path => fileOn(name, path),
    writeFile: async (path, bytes) => {
      recording.writes[`${name}: ${path}`] = new TextDecoder().decode(bytes);
    },
    peer: other => {
      if (!(other in hosts)) throw new Failure('no-hosts', `${other} is not in the inventory`);
      return make(other);
    },
    hostAt: nameOrAddress => (nameOrAddress in hosts ? nameOrAddress : nodeAt(nameOrAddress, hosts)),
    cluster,
    clusters: [cluster],
    platform: platformOf(cluster),
    clusterCache,
    files: filesOf(scene),
    localPath: path => `/site/${path}`,
    setting: () => undefined,
    group: group => scene.groups?.[group] ?? [],
    progress: ({ text }) => {
      recording.progress.push(text);
    },
    memo: (key, compute) => computeOnce(clusterCache, `${name}\0${key}`, compute),
  });
  return { host: make(Object.keys(hosts)[0] ?? 'headnode'), recording };
}

function filesOf({ localFiles = {} }: ModuleCase): LocalFiles {
  const file = (path: string, text = ''): LocalFile => ({ path, bytes: new TextEncoder().encode(text), mode: '644' });
  return new Map(
    Object.entries(localFiles).map(([at, given]) => {
      const path = `site/files/${at}`;
      if (typeof given === 'string') return [at, file(path, given)];
      const entries = Object.entries(given).map(([name, text]) =>
        text === null ? { ...file(name), entries: [] } : file(name, text),
      );
      return [at, { ...file(path), entries }];
    }),
  );
}

const moment = (): Promise<void> => new Promise(resolve => setImmediate(resolve));

const loadsEnvironmentModule = (command: string): boolean =>
  withoutScriptNames(command).startsWith(`bash -lc ${withoutScriptNames(MODULE_ENVIRONMENT)} `);

const SILENT_SCRIPTS: readonly string[] = [CLUSTER_LOOK, FILE_BYTES, READ_SETTINGS, READ_MEMBER_DATA];

/**
 * Returns the default answers of a host without etcd. It has no environment module, the quick cluster read returns
 * nothing so that a full read follows, and a survey finds the host unreadable.
 */
function notOfEtcd(text: string): Answer | undefined {
  if (loadsEnvironmentModule(text)) return { code: 1, stderr: 'no such module' };
  if (/^test -x \S+\/etcdctl$/.test(text)) return { code: 1 };
  if (text.startsWith(`systemctl show --property=${START_PROPERTIES} `)) return { stdout: 'MainPID=0' };
  if (text.startsWith('getent ahosts ')) return { code: 2 };
  return SILENT_SCRIPTS.some(script => text.startsWith(`sh -c ${withoutScriptNames(script)} `))
    ? { stdout: '' }
    : undefined;
}

/** Answers the command that reads a part of a file, if the case has that file. */
function partOfFile(argv: readonly string[], fileAt: (path: string) => Uint8Array | undefined): Out | undefined {
  const [, , script, , path = '', position, length] = argv;
  const part = script === FILE_BYTES ? fileAt(path)?.subarray(Number(position)).subarray(0, Number(length)) : undefined;
  return part && { code: 0, stdout: Buffer.from(part).toString('base64'), stderr: '', durationMs: 1 };
}

/** Finds the node at an address. Test nodes are numbered as in the vendor's article, so node001 is 10.141.0.1. */
function nodeAt(address: string, hosts: object): string | undefined {
  return Object.keys(hosts).find(name => address === `10.141.0.${Number(name.slice(-3))}`);
}

/**
 * Formats a command as test cases write it: words joined with spaces, `@input` for its input file, then ` <<< ` and its
 * input. Cases may write quorate's own scripts with or without their names, so the names are left out.
 */
export function commandText(argv: readonly string[], options: RunOptions): string {
  const words = argv.map(word => (word === INPUT_FILE ? '@input' : withoutScriptNames(word))).join(' ');
  const place = options.cwd === undefined ? '' : ` (in ${options.cwd})`;
  return options.input === undefined ? words + place : `${words + place} <<< ${options.input}`;
}
