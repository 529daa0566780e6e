import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import { noRisks } from '../../core/guard.ts';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { leaderEndpoints, runChange } from '../../etcd/client/change.ts';
import { etcdctlLine } from '../../etcd/client/manual-steps.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { accessParams } from '../../etcd/client/schemas.ts';
import { displayName } from '../../etcd/model/cluster.ts';

const params = closedObject({ ...accessParams });
const returns = Type.Object({ alarms: Type.Integer({ description: 'The number of raised alarms.' }) });

export const etcdDisarm = converge<typeof params, typeof returns, undefined>({
  name: 'etcd_disarm',
  guarded: false,
  summary: 'Clears the NOSPACE alarm of an etcd cluster, so that it accepts writes again.',
  description: [
    'etcd never clears this alarm itself. Free space first (`etcd_compact`, `etcd_defragment`), otherwise the next write raises it again.',
    '',
    'Refused if a member has raised the CORRUPT alarm: the command clears all alarms, and CORRUPT means that the data of a member differ from',
    'those of the others.',
  ].join('\n'),
  params,
  returns,
  examples: [{ title: 'After freeing space', yaml: '- etcd_disarm:' }],
  async observe(probe, p) {
    const { cluster } = await readCluster(probe, accessOf(probe, p));
    const { alarms, members } = cluster;
    const who = (id: string): string => {
      const member = members.find(m => m.id === id);
      return member ? displayName(member) : id;
    };
    const other = alarms.find(alarm => alarm.kind !== 'NOSPACE');
    if (other)
      throw new Failure(
        'task-failed',
        `${who(other.memberId)} has raised the alarm ${other.kind}, so no alarm was cleared`,
        {
          choices: [seeStatus('Find the cause first')],
        },
      );
    if (alarms.length === 0) return { kind: 'same', state: undefined, result: { alarms: 0 } };
    const what = `alarm NOSPACE of ${alarms.map(alarm => who(alarm.memberId)).join(', ')}`;
    const changes = [{ what, before: 'raised', after: 'cleared' }];
    return { kind: 'differs', state: undefined, changes, foreseen: { alarms: 0 } };
  },
  risks: noRisks,
  async apply(host, p) {
    const { client, cluster } = await readCluster(host, accessOf(host, p));
    const outcome = await runChange(host, client, ['alarm', 'disarm'], leaderEndpoints(cluster));
    if (outcome.kind !== 'refused') return undefined;
    throw new Failure('command-failed', `etcd did not clear the alarm: ${outcome.why}`, { choices: [seeStatus()] });
  },
  byHand: (p, { cluster, etcdHosts: [first = ''] }) => [
    { host: first, command: etcdctlLine(accessOf({ cluster }, p), 'alarm disarm'), until: 'alarm list prints nothing' },
  ],
  settleMs: () => 10_000,
});
