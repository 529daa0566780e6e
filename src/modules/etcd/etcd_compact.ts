import { seeStatus } from '../../core/commands/choice.ts';
import { AnswerLost, Failure } from '../../core/failure.ts';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { lastLine, readEtcdctl, runEtcdctl } from '../../etcd/client/client.ts';
import { etcdctlLine } from '../../etcd/client/manual-steps.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { accessParams } from '../../etcd/client/schemas.ts';
import { votersOf } from '../../etcd/model/cluster.ts';

const params = closedObject({
  history: Type.Integer({
    default: 100,
    minimum: 0,
    description: 'Compact only if there are more old revisions than this.',
  }),
  revision: Type.Optional(
    Type.Integer({
      minimum: 1,
      description: 'Compact to this revision, whatever `history` is. By default, compact to the newest one.',
    }),
  ),
  ...accessParams,
});

const returns = Type.Object({
  revision: Type.Integer({ description: 'The revision to which the history is compacted, if there was enough of it.' }),
});

/**
 * The time limit for a compaction. With `--physical`, the command waits until the history is removed, which takes
 * minutes for a large database.
 */
const TIMEOUT_S = 900;

interface History {
  /** The requested revision, or else the newest that every healthy voter has. */
  readonly revision: number;
}

export const etcdCompact = converge<typeof params, typeof returns, History>({
  name: 'etcd_compact',
  guarded: false,
  summary: 'Compacts the history of the keys in etcd, so that its space can be reused.',
  description: [
    'Every change of a key leaves its old value in the database until the history is compacted. Kubernetes does this every five minutes. Current',
    'values are not affected. A client that watches from an older revision must list again, as after a restart of etcd.',
    '',
    'This also works during the NOSPACE alarm. It does not make the file smaller: for that, run `etcd_defragment` afterwards.',
  ].join('\n'),
  params,
  returns,
  examples: [{ title: 'Before a defragmentation', yaml: '- etcd_compact:\n    history: 0' }],
  async observe(probe, p, applied) {
    const { client, cluster } = await readCluster(probe, accessOf(probe, p));
    const revisions = votersOf(cluster.members).flatMap(m =>
      m.health === 'healthy' && m.status ? [m.status.revision] : [],
    );
    if (revisions.length === 0) return { kind: 'unknown', why: 'no voter is healthy' };
    const revision = applied?.revision ?? p.revision ?? Math.min(...revisions);
    // etcd refuses to read revisions before the last compaction, but not that of the compaction itself.
    const oldest = revision - (applied || p.revision !== undefined ? 0 : p.history) - 1;
    const result = { revision };
    if (oldest < 1) return { kind: 'same', state: { revision }, result };
    const out = await readEtcdctl(client, ['get', 'health', `--rev=${oldest}`]);
    if (/has been compacted/.test(out.stderr)) return { kind: 'same', state: { revision }, result };
    if (out.code !== 0) return { kind: 'unknown', why: lastLine(out.stderr) };
    const changes = [{ what: 'history of the keys', after: `none before revision ${revision}` }];
    return { kind: 'differs', state: { revision }, changes, foreseen: result };
  },
  risks: (_given, { revision }) => [{ kind: 'compaction', revision }],
  async apply(host, p, { revision }) {
    const { client } = await readCluster(host, accessOf(host, p));
    host.progress({ text: `compacting the history before revision ${revision}` });
    const out = await runEtcdctl(host, client, ['compact', String(revision), '--physical'], { timeoutS: TIMEOUT_S });
    if (out.code === 0 || /has been compacted/.test(out.stderr)) return undefined;
    if (/timed out|deadline exceeded/.test(out.stderr))
      throw new AnswerLost(client.probe.name, 'etcdctl compact', lastLine(out.stderr));
    throw new Failure('command-failed', `etcd did not compact its history: ${lastLine(out.stderr)}`, {
      choices: [seeStatus('To see the state of the cluster')],
    });
  },
  byHand(p, { cluster, etcdHosts: [first = ''] }, { revision }) {
    return [{ host: first, command: etcdctlLine(accessOf({ cluster }, p), `compact ${revision} --physical`) }];
  },
  settleMs: () => 10_000,
});
