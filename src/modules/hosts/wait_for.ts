import { Failure } from '../../core/failure.ts';
import type { Out, Probe } from '../../core/host.ts';
import { orUndefined } from '../../core/limits/or-undefined.ts';
import { OutOfTime, withinTime } from '../../core/limits/time-limit.ts';
import { type ModuleFinding, observe } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import type { Json } from '../../core/value.ts';
import { portTest } from '../../host/port-test.ts';
import { PORT_OPEN, PORT_TEXT } from '../../host/read-command.ts';
import { pause } from '../../host/retry.ts';
import { wait } from '../../host/wait.ts';
import { seconds } from '../common/common-params.ts';
import { HOST_PATH } from '../common/paths.ts';
import { fileStatus } from '../files/file-status.ts';
import { ACTIVE_STATES, countConnections } from './tcp-connections.ts';

const MATCHING_MS = 10_000;

const params = closedObject({
  port: Type.Optional(Type.Integer({ minimum: 1, maximum: 65535, description: 'A TCP port.' })),
  host: Type.String({
    default: '127.0.0.1',
    pattern: '^[A-Za-z0-9.:_%][A-Za-z0-9.:_%-]*$',
    description: 'The host that has the port; the connection is made from the host of the task.',
  }),
  path: Type.Optional(Type.String({ ...HOST_PATH, description: 'A file on the host of the task.' })),
  search_regex: Type.Optional(
    Type.String({
      minLength: 1,
      description:
        'A pattern to find in the file, or in what the port sends by itself; `^` and `$` match at line boundaries.',
    }),
  ),
  state: Type.Enum(['started', 'present', 'stopped', 'absent', 'drained'], {
    default: 'started',
    description:
      '`started` and `present` wait until the port is open, or the file or text exists; `stopped` and `absent` wait for the opposite; `drained` waits until the port of the host of the task has no active connections.',
  }),
  active_connection_states: Type.Array(Type.Enum([...ACTIVE_STATES]), {
    default: [...ACTIVE_STATES],
    description: 'With `state: drained`: the states of connections that count as active.',
  }),
  exclude_hosts: Type.Array(Type.String(), {
    default: [],
    description: 'With `state: drained`: IPv4 addresses whose connections do not count.',
  }),
  timeout: seconds(300, 'Seconds to wait in total; 0 checks once.'),
  delay: seconds(0, 'Seconds before the first check.'),
  sleep: Type.Number({ exclusiveMinimum: 0, default: 1, description: 'Seconds between checks.' }),
  connect_timeout: Type.Number({
    exclusiveMinimum: 0,
    default: 5,
    description: 'Timeout in seconds for one connection attempt.',
  }),
  msg: Type.Optional(Type.String({ description: 'The error message if the wait times out.' })),
});

const returns = Type.Object({
  state: Type.String({ description: 'The `state` that was waited for.' }),
  port: Type.Union([Type.Integer(), Type.Null()]),
  path: Type.Union([Type.String(), Type.Null()]),
  search_regex: Type.Union([Type.String(), Type.Null()]),
  elapsed: Type.Number({ description: 'The duration in seconds.' }),
  match_groups: Type.Array(Type.String(), { description: 'The captured groups of `search_regex`.' }),
  match_groupdict: Type.Record(Type.String(), Type.String(), { description: 'The captured named groups.' }),
});

type Params = Static<typeof params>;

/** The captured groups of a match, or undefined if the awaited condition is not met yet. */
type Match = { readonly groups: readonly string[]; readonly named: Readonly<Record<string, string>> } | undefined;
const PLAIN: NonNullable<Match> = { groups: [], named: {} };

export const waitFor = observe<typeof params, typeof returns>({
  name: 'wait_for',
  summary: 'Waits for a port, a file, or a pattern in a file.',
  description: [
    "A port is open if it accepts connections; this is tried from the host of the task. A pattern is searched for in the whole file with JavaScript's",
    'regular expressions. Without `port` and `path`, the task waits for `timeout` seconds, like `pause`. For a unit, use `systemd_check`; for etcd, use `etcd_health`, because an open',
    'port does not prove that a member is healthy.',
  ].join('\n'),
  params,
  returns,
  answer: () => true, // A task whose name is a question shows "yes" if it succeeds.
  examples: [
    {
      title: "Until etcd's port is open",
      yaml: ['- wait_for:', '    port: 2379', '    timeout: 60'].join('\n'),
    },
    {
      title: 'A line in a log',
      yaml: ['- wait_for:', '    path: /var/log/messages', "    search_regex: 'ready to serve (\\w+)'"].join('\n'),
    },
  ],
  lint: findings,
  foresees: false, // Check mode skips it once a change has been skipped.
  awaitsOthers: true, // Others may change the site during this wait.
  async observe(probe, given) {
    const [wrong] = findings(given);
    if (wrong !== undefined) throw new Failure('invalid-value', wrong.message);
    const startedMs = probe.clock.now();
    const elapsed = (): number => (probe.clock.now() - startedMs) / 1000;
    const what = describeGoal(given);
    if (given.delay > 0) await pause(probe, given.delay * 1000);
    const isOnlyTime = given.port === undefined && given.path === undefined;
    // A wait for nothing but time is never in vain, so a dry run must not give it up.
    const { reading: match } = await wait(isOnlyTime ? { ...probe, leavesWaitsToRun: false } : probe, {
      everyMs: given.sleep * 1000,
      limit: { ms: given.timeout * 1000, sinceMs: startedMs, isFixed: true },
      read: () => look(probe, given),
      whyWait(found) {
        const fraction = Math.min(elapsed() / given.timeout, 1);
        return found
          ? undefined
          : { progress: { text: `waiting until ${what}`, fraction, limitMs: given.timeout * 1000 } };
      },
    });
    const { state, port = null, path = null, search_regex = null } = given;
    if (!match && !isOnlyTime) {
      const after = given.timeout === 0 ? '' : ` after ${given.timeout} s`;
      throw new Failure('timed-out', given.msg ?? `timed out on ${probe.name}${after}, waiting until ${what}`, {
        result: { state, elapsed: elapsed() },
      });
    }
    const { groups, named } = match ?? PLAIN;
    const asked = { state, port, path, search_regex };
    return { ...asked, elapsed: elapsed(), match_groups: [...groups], match_groupdict: { ...named } };
  },
});

const waitsForAbsence = ({ state }: Params): boolean => state === 'stopped' || state === 'absent';

async function look(probe: Probe, given: Params): Promise<Match> {
  const { port, path, search_regex } = given;
  if (port !== undefined && given.state === 'drained') {
    const counted = { states: given.active_connection_states, exclude: given.exclude_hosts };
    return (await countConnections(probe, port, counted)) === 0 ? PLAIN : undefined;
  }
  if (search_regex !== undefined && (port ?? path) !== undefined) {
    const found = matchIn(await textOf(probe, given), search_regex);
    if (waitsForAbsence(given)) return found === undefined ? PLAIN : undefined;
    return found;
  }
  if (port !== undefined) return (await isOpen(probe, given, port)) === waitsForAbsence(given) ? undefined : PLAIN;
  if (path === undefined) return undefined;
  const status = await fileStatus(probe, path, true);
  if (status !== undefined && 'why' in status) throw new Failure('task-failed', status.why);
  return (status === undefined) === waitsForAbsence(given) ? PLAIN : undefined;
}

async function isOpen(probe: Probe, given: Params, port: number): Promise<boolean> {
  return (await askPort(probe, given, port, PORT_OPEN)).code === 0;
}

async function askPort(probe: Probe, { host, connect_timeout }: Params, port: number, script: string): Promise<Out> {
  return await probe.read(portTest({ host, port: String(port) }, connect_timeout, { script }));
}

/** The text of the file, or what the port sends; empty if there is none. */
async function textOf(probe: Probe, given: Params): Promise<string> {
  if (given.port !== undefined) return (await askPort(probe, given, given.port, PORT_TEXT)).stdout;
  const bytes = await probe.readFile(given.path ?? '');
  return bytes ? new TextDecoder().decode(bytes) : '';
}

function matchIn(text: string, regex: string): Match {
  const found = limitedMatch(text, regex);
  if (!found) return undefined;
  const named = Object.entries(found.groups ?? {}).map(([name, value]) => [name, value ?? '']);
  return { groups: found.slice(1).map(value => value ?? ''), named: Object.fromEntries(named) };
}

/** Matches a regular expression with a time limit, because some patterns could take forever on some files. */
function limitedMatch(text: string, regex: string): RegExpExecArray | null {
  try {
    return withinTime(MATCHING_MS, () => compile(regex).exec(text));
  } catch (error) {
    if (!(error instanceof OutOfTime)) throw error;
    throw new Failure('task-failed', `${regex} takes too long to match against the file`, {
      note: 'write a simpler pattern, with fewer `*` and `+`',
    });
  }
}

/**
 * Compiles a regular expression, accepting Python's syntax for leading flags and named groups: `(?i)(?P<version>…)`.
 */
function compile(regex: string): RegExp {
  const [start = '', flags = ''] = /^\(\?([ims]+)\)/.exec(regex) ?? [];
  const pattern = regex.slice(start.length).replaceAll('(?P<', '(?<');
  return new RegExp(pattern, [...new Set(`m${flags}`)].join(''));
}

function describeGoal(given: Params): string {
  const { host, port, path, search_regex, state, timeout } = given;
  if (port === undefined && path === undefined) return `${timeout} s are over`;
  if (state === 'drained') return `port ${port} has no active connections`;
  if (port !== undefined && search_regex !== undefined) return `port ${port} of ${host} sends ${search_regex}`;
  if (port !== undefined) return `port ${port} of ${host} is ${waitsForAbsence(given) ? 'closed' : 'open'}`;
  if (search_regex !== undefined)
    return `${path} ${waitsForAbsence(given) ? 'no longer contains' : 'contains'} ${search_regex}`;
  return `${path} ${waitsForAbsence(given) ? 'is gone' : 'exists'}`;
}

function findings({ port, path, search_regex, state }: Readonly<Record<string, Json>>): readonly ModuleFinding[] {
  const error = (at: string, message: string): readonly ModuleFinding[] => [{ at: [at], severity: 'error', message }];
  if (port !== undefined && path !== undefined) return error('path', 'wait_for takes either port or path');
  if (state === 'drained' && port === undefined) {
    return [{ at: [], severity: 'error', message: '`state: drained` needs `port`' }];
  }
  if (search_regex === undefined) return [];
  // Report this on the whole call, so that the finding is skipped if an expression may supply the missing parameter.
  if (port === undefined && path === undefined) {
    return [{ at: [], severity: 'error', message: '`search_regex` needs `path` or `port`' }];
  }
  return isPattern(String(search_regex)) ? [] : error('search_regex', `${search_regex} is not a regular expression`);
}

function isPattern(text: string): boolean {
  return orUndefined(() => compile(text)) !== undefined;
}
