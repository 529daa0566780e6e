// The commands of etcdctl that ask each endpoint by itself.
import { type Exit, failed, lines } from '../../commands/program.ts';
import { followedBy, successWith } from '../terminal.ts';
import type { Call, Command } from './call.ts';
import type { MemberResponse } from './members.ts';
import { asJson, asRows, type Header, parseResponse, print, type Row, reasonOf, sizeText, withId } from './output.ts';

interface Status {
  readonly header: Header;
  readonly version: string;
  readonly dbSize: number;
  readonly dbSizeInUse: number;
  readonly dbSizeQuota?: number;
  readonly storageVersion?: string;
  readonly leader?: string;
  readonly raftIndex: number;
  readonly raftTerm: number;
  readonly raftAppliedIndex: number;
  readonly errors?: readonly string[];
  readonly isLearner?: true;
}

interface EndpointStatus {
  readonly Endpoint: string;
  readonly Status: Status;
}

interface EndpointHash {
  readonly Endpoint: string;
  readonly HashKV: { readonly hash: number; readonly hash_revision?: number };
}

interface Health {
  readonly endpoint: string;
  readonly health: boolean;
  readonly took: string;
  readonly error: string | undefined;
}

/** Builds a command for the given endpoints, or with `--cluster` for those of all members. */
function forEndpoints(
  run: (call: Call, endpoints: readonly string[]) => Promise<Exit | undefined>,
  options = '',
): Command {
  return {
    options: `cluster ${options}`,
    hasTable: true,
    async run(call) {
      if (!call.flags.has('cluster')) return await run(call, call.endpoints);
      const listed = await call.ask(['member', 'list']);
      if (listed.code !== 0) return listed;
      const { members } = parseResponse<MemberResponse>(listed);
      return await run(
        call,
        members.flatMap(({ clientURLs = [] }) => clientURLs),
      );
    },
  };
}

/** Asks each endpoint for its status or hash. `failure` has a line for each one that gives no answer. */
async function askEach<Answer>(call: Call, endpoints: readonly string[], verb: 'status' | 'hashkv') {
  const answers: Answer[] = [];
  let failure = failed(0);
  let lastError = '';
  for (const Endpoint of endpoints) {
    const exit = await call.request(['endpoint', verb], [Endpoint]);
    const message = `Failed to get the ${verb.replace('kv', '')} of endpoint ${Endpoint} (${reasonOf(exit)})`;
    if (exit.code === 0) answers.push(...parseResponse<Answer[]>(exit).map(answer => ({ ...answer, Endpoint })));
    else failure = followedBy(failure, exit.code === 1 ? failed(1, message) : exit);
    lastError = exit.stderr || lastError;
  }
  if (verb === 'hashkv') failure = { ...failure, stderr: failure.stderr + lastError };
  return { answers, failure };
}

const isLeader = ({ Status: { header, leader } }: EndpointStatus): boolean => leader === header.member_id;

/** A column of a listing, with the version of etcdctl that has added it. */
type Column<Answer> = readonly [title: string, cell: (answer: Answer) => Row[number], since?: string];

const STATUS_COLUMNS: readonly Column<EndpointStatus>[] = [
  ['ENDPOINT', ({ Endpoint }) => Endpoint],
  ['ID', ({ Status }) => Status.header.member_id],
  ['VERSION', ({ Status }) => Status.version],
  ['STORAGE VERSION', ({ Status }) => Status.storageVersion ?? '', '3.6'],
  ['DB SIZE', ({ Status }) => sizeText(Status.dbSize)],
  ['IN USE', ({ Status }) => sizeText(Status.dbSizeInUse), '3.6'],
  ['PERCENTAGE NOT IN USE', ({ Status }) => `${100 - Math.floor((100 * Status.dbSizeInUse) / Status.dbSize)}%`, '3.6'],
  ['QUOTA', ({ Status }) => sizeText(Status.dbSizeQuota ?? 0), '3.6'],
  ['IS LEADER', isLeader],
  ['IS LEARNER', ({ Status }) => Status.isLearner ?? false],
  ['RAFT TERM', ({ Status }) => Status.raftTerm],
  ['RAFT INDEX', ({ Status }) => Status.raftIndex],
  ['RAFT APPLIED INDEX', ({ Status }) => Status.raftAppliedIndex],
  ['ERRORS', ({ Status }) => Status.errors?.join(', ') ?? ''],
  // The model has no downgrades.
  ['DOWNGRADE TARGET VERSION', () => '', '3.6'],
  ['DOWNGRADE ENABLED', () => false, '3.6'],
];

const HASH_COLUMNS: readonly Column<EndpointHash>[] = [
  ['ENDPOINT', ({ Endpoint }) => Endpoint],
  ['HASH', ({ HashKV }) => HashKV.hash],
  ['HASH REVISION', ({ HashKV }) => HashKV.hash_revision ?? 0, '3.6'],
];

function listing<Answer>(verb: 'status' | 'hashkv', allColumns: readonly Column<Answer>[]) {
  return async (call: Call, endpoints: readonly string[]): Promise<Exit> => {
    const { answers, failure } = await askEach<Answer>(call, endpoints, verb);
    const columns = allColumns.filter(([, , since]) => since === undefined || call.isAtLeast(since));
    const titles = columns.map(([title]) => title);
    const rows = answers.map(answer => columns.map(([, cell]) => cell(answer)));
    return { ...failure, stdout: call.format === 'json' ? asJson(answers) : asRows(call, titles, rows) };
  };
}

/** Like etcdctl, this reads a key. Since 3.5, an alarm makes a member unhealthy too. */
async function healthOf(call: Call, endpoint: string): Promise<Health> {
  const read = await call.ask(['get', 'health'], [endpoint]);
  let error = read.code === 0 ? undefined : reasonOf(read);
  if (error === undefined && call.isAtLeast('3.5')) {
    const { alarms = [] } = parseResponse<{ alarms?: unknown[] }>(await call.ask(['alarm', 'list'], [endpoint]));
    if (alarms.length > 0) error = `Active Alarm(s): ${'NOSPACE '.repeat(alarms.length)}`;
  }
  return { endpoint, health: error === undefined, took: '2ms', error };
}

async function health(call: Call, endpoints: readonly string[]): Promise<Exit> {
  const all: Health[] = [];
  for (const endpoint of endpoints) all.push(await healthOf(call, endpoint));
  const verdict = all.every(one => one.health) ? failed(0) : failed(1, 'Error: unhealthy cluster');
  if (call.format === 'json') return { ...verdict, stdout: asJson(all) };
  const rows = all.map(({ endpoint, health, took, error = '' }) => [endpoint, health, took, error]);
  if (call.format === 'table')
    return { ...verdict, stdout: asRows(call, ['ENDPOINT', 'HEALTH', 'TOOK', 'ERROR'], rows) };
  const reports = all.map(({ endpoint, took, error }): Exit => {
    if (error !== undefined) return failed(1, `${endpoint} is unhealthy: failed to commit proposal: ${error}`);
    const line = `${endpoint} is healthy: successfully committed proposal: took = ${took}`;
    // etcdctl 3.4 prints even this line on standard error.
    return call.isAtLeast('3.5') ? successWith(lines([line])) : failed(0, line);
  });
  return [...reports, verdict].reduce(followedBy);
}

async function defragment(call: Call, endpoints: readonly string[]): Promise<Exit> {
  const reports: Exit[] = [];
  for (const endpoint of endpoints) {
    const exit = await call.request(['defrag'], [endpoint]);
    const took = call.isAtLeast('3.6') ? '. took 2ms' : '';
    if (exit.code === 0) reports.push(successWith(`Finished defragmenting etcd member[${endpoint}]${took}\n`));
    else
      reports.push(failed(1, `Failed to defragment etcd member[${endpoint}]${took}${took && '.'} (${reasonOf(exit)})`));
  }
  return { ...reports.reduce(followedBy, failed(0)), code: Number(reports.some(({ code }) => code !== 0)) };
}

async function moveLeader(call: Call, id: string): Promise<Exit> {
  const { answers } = await askEach<EndpointStatus>(call, call.endpoints, 'status');
  const leader = answers.find(isLeader);
  if (answers.length === 0) return failed(1, 'Error: context deadline exceeded');
  if (!leader) return failed(128, `Error: no leader endpoint given at [${call.endpoints.join(' ')}]`);
  return print(call, await call.request(['move-leader', id], [leader.Endpoint]), {
    text: () => `Leadership transferred from ${leader.Status.leader} to ${id}\n`,
    json: () => ({}),
  });
}

export const endpointCommands: Readonly<Record<string, Command>> = {
  'endpoint status': forEndpoints(listing('status', STATUS_COLUMNS)),
  'endpoint hashkv': forEndpoints(listing('hashkv', HASH_COLUMNS), 'rev'),
  'endpoint health': forEndpoints(health),
  defrag: forEndpoints(defragment),
  'move-leader': {
    operands: [1],
    run: (call, [given = '']) =>
      withId(
        given,
        reason => `strconv.ParseUint: ${reason}`,
        id => moveLeader(call, id),
      ),
  },
};
