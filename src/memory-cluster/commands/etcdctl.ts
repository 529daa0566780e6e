// Simulates etcdctl. Its JSON output has decimal IDs, and omits fields that are zero or empty.
import { createHash } from 'node:crypto';
import { bytesInUse, compacted, EtcdError, withKey, withoutLease, withRoles } from '../database.ts';
import { type Etcd, idOf, isVoter, leaderOf, type Server } from '../etcd.ts';
import { addMember, promoteMember, removeMember, updateMember } from '../membership.ts';
import type { Flags } from '../settings.ts';
import { decimal, deleted, getAsJson, getAsText, KEY_OPTIONS, transact } from './keys.ts';
import { serverAt } from './network.ts';
import { type Exit, failed, optionsOf, type Program, type Shell, unknown } from './program.ts';
import { isAtLeast, RESTORE_OPTIONS, snapshotTool } from './snapshots.ts';

const OPTIONS = `endpoints= cacert= cert= key= command-timeout= dial-timeout= write-out= learner peer-urls= physical once ${KEY_OPTIONS} ${RESTORE_OPTIONS}`;
const NO_ANSWER = 'context deadline exceeded';

interface Request {
  readonly etcd: Etcd;
  readonly server: Server;
  readonly operands: readonly string[];
  readonly flags: Flags;
  readonly shell: Shell;
}

/** Handles an etcdctl request. Returns the response's fields without the header, or plain text to print. */
type Handler = (request: Request) => object | string | undefined;

const peerUrlsIn = (flags: Flags): readonly string[] => flags.get('peer-urls')?.split(',') ?? [];

/** Turns an action into a handler whose answer has only a header. */
const done =
  (action: (request: Request) => unknown): Handler =>
  request =>
    void action(request);

const membersOf = ({ data }: Server) =>
  data.log.members.map(({ id, name, peerUrls, clientUrls, isLearner }) => {
    return { ID: decimal(id), name, peerURLs: peerUrls, clientURLs: clientUrls, isLearner };
  });

/** Turns an action into a handler that answers with the members after it. */
const changesMembers =
  (action: (request: Request) => void): Handler =>
  request => {
    action(request);
    return { members: membersOf(request.server) };
  };

const alarmsOf = (server: Server): readonly object[] =>
  leaderOf(server).server.data.database.fullIds.map(id => ({ memberID: decimal(id), alarm: 1 }));

const requests: Readonly<Record<string, Handler>> = {
  get: ({ server, operands: [key = ''], flags }) => {
    if (flags.get('consistency') !== 's') leaderOf(server);
    return (flags.has('write-out') ? getAsJson : getAsText)(server.data.database, key, flags);
  },
  put: done(({ etcd, server, operands: [key = '', value], flags, shell }) =>
    etcd.write(server, old => withKey(old, key, value ?? shell.input, flags.get('lease'))),
  ),
  del: ({ etcd, server, operands: [key = ''], flags }) => {
    const before = server.data.database.keys.size;
    etcd.update(server, old => deleted(old, key, flags));
    return { deleted: before - server.data.database.keys.size };
  },
  txn: ({ etcd, server, shell }) => {
    const { database, ...answer } = transact(leaderOf(server).server.data.database, shell.input);
    etcd.write(server, () => database);
    return answer;
  },
  compact: done(({ etcd, server, operands }) => etcd.update(server, old => compacted(old, Number(operands[0])))),
  defrag: done(({ etcd, server }) => etcd.defragment(server)),
  'move-leader': done(({ etcd, server, operands: [id = ''] }) => {
    if (leaderOf(server).server !== server) throw new EtcdError('no leader endpoint given');
    etcd.moveLeader(server, id);
  }),
  'member list': ({ server }) => {
    if (isAtLeast(server.settings.version, '3.5')) leaderOf(server);
    return { members: membersOf(server) };
  },
  'member add': ({ etcd, server, flags }) => {
    const id = addMember(etcd, server, peerUrlsIn(flags), flags.has('learner'));
    const members = membersOf(server);
    return { member: members.find(({ ID }) => ID === decimal(id)), members };
  },
  'member promote': changesMembers(({ etcd, server, operands: [id = ''] }) => promoteMember(etcd, server, id)),
  'member remove': changesMembers(({ etcd, server, operands: [id = ''] }) => removeMember(etcd, server, id)),
  'member update': changesMembers(({ etcd, server, operands: [id = ''], flags }) =>
    updateMember(etcd, server, id, peerUrlsIn(flags)),
  ),
  'alarm list': ({ server }) => ({ alarms: alarmsOf(server) }),
  'alarm disarm': ({ etcd, server }) => {
    const alarms = alarmsOf(server);
    etcd.update(server, old => ({ ...old, fullIds: [] }));
    return { alarms };
  },
  'lease grant': ({ etcd, server, operands }) => {
    const [lease, ttlS] = [(0x1000 + server.data.log.index).toString(16), Number(operands[0])];
    etcd.write(server, old => ({ ...old, leases: new Map(old.leases).set(lease, ttlS) }));
    leaderOf(server).leasesRenewedAtMs.set(lease, etcd.now());
    return { ID: decimal(lease), TTL: ttlS };
  },
  'lease keep-alive': ({ etcd, server, operands: [lease = ''] }) => {
    if (!server.data.database.leases.has(lease)) throw new EtcdError('etcdserver: requested lease not found');
    leaderOf(server).leasesRenewedAtMs.set(lease, etcd.now());
    return { TTL: server.data.database.leases.get(lease) };
  },
  'lease revoke': done(({ etcd, server, operands: [lease = ''] }) =>
    etcd.update(server, old => withoutLease(old, lease)),
  ),
  'lease timetolive': ({ etcd, server, operands: [lease = ''] }) => ({
    ttl: server.data.database.leases.has(lease) ? etcd.leaseLeftS(leaderOf(server), lease) : -1,
    'granted-ttl': server.data.database.leases.get(lease),
  }),
  'auth status': ({ server }) => ({ authRevision: 1 + (server.data.database.authRevision ?? 0) }),
  'role list': ({ server }) => ({ roles: leaderOf(server).server.data.database.roles.toSorted() }),
  'role add': done(({ etcd, server, operands: [role = ''] }) =>
    etcd.update(server, old => {
      if (old.roles.includes(role)) throw new EtcdError('etcdserver: role name already exists');
      return withRoles(old, [...old.roles, role]);
    }),
  ),
  'role delete': done(({ etcd, server, operands: [role = ''] }) =>
    etcd.update(server, old => {
      if (!old.roles.includes(role)) throw new EtcdError('etcdserver: role name not found');
      return withRoles(old, old.roles.toSpliced(old.roles.indexOf(role), 1));
    }),
  ),
  'snapshot save': done(({ server, operands: [path = ''], shell }) =>
    shell.machine.disk.write(path, { kind: 'snapshot', database: server.data.database }),
  ),
};

/** Handlers for requests that go to each endpoint. They return undefined if the endpoint refuses. */
const endpointRequests: Readonly<Record<string, (server: Server, url: string, flags: Flags) => object | undefined>> = {
  status: (server, Endpoint) => {
    const { log, database } = server.data;
    const alarms = database.fullIds.map(id => `memberID:${decimal(id)} alarm:NOSPACE `);
    const Status = {
      header: headerOf(server),
      version: server.settings.version,
      dbSize: database.fileBytes,
      leader: decimal(server.leader ? idOf(server.leader.server) : '0'),
      raftIndex: log.index,
      raftTerm: log.term,
      raftAppliedIndex: log.index,
      errors: [...(server.leader ? [] : ['etcdserver: no leader']), ...alarms],
      dbSizeInUse: bytesInUse(database),
      isLearner: !isVoter(server),
    };
    if (!isAtLeast(server.settings.version, '3.6')) return { Endpoint, Status };
    const { version, quotaBytes: dbSizeQuota } = server.settings;
    const storageVersion = `${version.split('.', 2).join('.')}.0`;
    return { Endpoint, Status: { ...Status, storageVersion, dbSizeQuota, downgradeInfo: {} } };
  },
  health: (server, endpoint) =>
    server.leader && isVoter(server) ? { endpoint, health: true, took: '2ms' } : undefined,
  hashkv: (server, Endpoint, flags) => {
    if (!isVoter(server) || server.givesNoHash) return undefined;
    const { keys, compactedAt, flaw = '' } = server.data.database;
    const upTo = [...keys].filter(
      ([, { revision }]) => revision <= (Number(flags.get('rev')) || Number.POSITIVE_INFINITY),
    );
    const hash = createHash('sha1')
      .update(upTo.map(([key, { revision }]) => `${key} ${revision}`).join())
      .update(flaw)
      .digest();
    const HashKV = { header: headerOf(server), hash: hash.readUInt32BE(), compact_revision: compactedAt || -1 };
    if (!isAtLeast(server.settings.version, '3.6')) return { Endpoint, HashKV };
    return {
      Endpoint,
      HashKV: { ...HashKV, hash_revision: Number(flags.get('rev')) || server.data.database.revision },
    };
  },
};

export const etcdctl: Program = async (words, shell) => {
  const { flags, operands } = optionsOf(words, OPTIONS);
  const [first = '', second = ''] = operands;
  const { installedVersion } = shell.machine;
  if (first === 'version')
    return `etcdctl version: ${installedVersion}\nAPI version: ${installedVersion.slice(0, 3)}\n`;
  if (first === 'snapshot' && second !== 'save')
    return isAtLeast(installedVersion, '3.6')
      ? 'NAME:\n\tsnapshot - Manages etcd node snapshots\n'
      : snapshotTool(operands, flags, shell);
  const files = ['cacert', 'cert', 'key'].flatMap(name => flags.get(name) ?? []);
  const forbidden = files.find(path => !shell.machine.mayRead(path));
  if (forbidden !== undefined) return failed(128, `Error: open ${forbidden}: permission denied`);
  const urls = (flags.get('endpoints') ?? 'http://127.0.0.1:2379').split(',');
  const exit = first === 'endpoint' ? askEach(urls, second, flags, shell) : askFirst(urls, operands, flags, shell);
  if (exit.stderr.includes(NO_ANSWER)) await shell.wait(Number.parseFloat(flags.get('command-timeout') ?? '5'));
  return exit;
};

function askEach(urls: readonly string[], name: string, flags: Flags, shell: Shell): Exit {
  const ask = endpointRequests[name] ?? unknown('command');
  const answers = urls.flatMap(url => {
    const server = serverAt(url, shell);
    return (server?.isReady && ask(server, url, flags)) || [];
  });
  const exit = answers.length === urls.length ? failed(0) : failed(1, `Error: ${NO_ANSWER}`);
  return { ...exit, stdout: jsonOf(answers) };
}

function askFirst(urls: readonly string[], words: readonly string[], flags: Flags, shell: Shell): Exit {
  const length = Object.hasOwn(requests, words[0] ?? '') ? 1 : 2;
  const handle = requests[words.slice(0, length).join(' ')] ?? unknown('command');
  const answering = urls.flatMap(url => serverAt(url, shell) ?? []).filter(({ isReady }) => isReady);
  const server = answering.find(one => isVoter(one));
  if (!server)
    return failed(1, `Error: ${answering.length > 0 ? 'etcdserver: rpc not supported for learner' : NO_ANSWER}`);
  try {
    const answer = handle({ etcd: shell.cluster.etcd, server, operands: words.slice(length), flags, shell });
    if (typeof answer === 'string') return { ...failed(0), stdout: answer };
    return { ...failed(0), stdout: flags.has('write-out') ? jsonOf({ header: headerOf(server), ...answer }) : '' };
  } catch (error) {
    if (error instanceof EtcdError) return failed(1, `Error: ${error.message}`);
    throw error;
  }
}

function headerOf({ data: { log, database } }: Server): object {
  const ids = { cluster_id: decimal(log.clusterId), member_id: decimal(log.memberId) };
  return { ...ids, revision: database.revision, raft_term: log.term };
}

function jsonOf(answer: object): string {
  const text = JSON.stringify(answer, (name, value) => {
    if (name !== '' && (!value || value.length === 0)) return undefined;
    return typeof value === 'bigint' ? `#${value}` : value;
  });
  return `${text.replace(/"#(\d+)"/g, '$1')}\n`;
}
