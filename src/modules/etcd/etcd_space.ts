import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import { observe } from '../../core/module.ts';
import type { Static } from '../../core/schema.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { accessParams } from '../../etcd/client/schemas.ts';
import { hasHistory, inMib, isFragmented, isTiny, readSpace } from '../../etcd/client/space.ts';
import { displayName } from '../../etcd/model/cluster.ts';

const params = closedObject({ ...accessParams });

const memberSpace = Type.Object({
  name: Type.String(),
  size: Type.Integer({ description: 'The size of the file in bytes. It shrinks only when defragmented.' }),
  in_use: Type.Integer({ description: 'Bytes in use, including the history of the keys.' }),
  unused_percent: Type.Integer({ description: 'The percentage of the file that a defragmentation would free.' }),
  quota: Type.Integer({ description: 'The size in bytes at which the member raises the NOSPACE alarm.' }),
});

const returns = Type.Object({
  members: Type.Array(memberSpace, { description: 'The members that answer, the leader last.' }),
  percent: Type.Integer({ description: 'The highest percentage of its quota that a member uses.' }),
  fragmented: Type.Boolean({
    description: 'Whether a defragmentation would free at least a tenth of the database of a member.',
  }),
  history: Type.Boolean({
    description:
      'Whether a compaction may free space: more than 1 MiB is in use, and clients have changed keys since the last one.',
  }),
  nospace: Type.Boolean({ description: 'Whether the NOSPACE alarm is raised, during which etcd accepts no writes.' }),
  summary: Type.String({ description: 'A summary for people: `node001 1843 of 2048 MiB, …`.' }),
});

export const etcdSpace = observe<typeof params, typeof returns>({
  name: 'etcd_space',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Reports how much space the databases of an etcd cluster use, and their quotas.',
  description: [
    'Reads the sizes and quotas from the metrics of each member, with the client certificates. Members that do not answer are not listed. When one',
    'member reaches its quota, the whole cluster accepts no writes until the alarm is cleared.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Show the used space',
      yaml: ['- etcd_space:', '  register: space', '- debug:', '    msg: "{{ space.summary }}"'].join('\n'),
    },
  ],
  async observe(probe, p) {
    const { client, cluster } = await readCluster(probe, accessOf(probe, p));
    const leads = (id: string): number => (id === cluster.leaderId ? 1 : 0);
    const answering = cluster.members.filter(m => m.status).sort((a, b) => leads(a.id) - leads(b.id));
    const answers = await Promise.all(answering.map(member => readSpace(client, member)));
    const spaces = answering.flatMap((member, i) => {
      const answer = answers[i];
      return answer && 'value' in answer ? [{ name: displayName(member), ...answer.value }] : [];
    });
    if (spaces.length === 0) {
      const why = answers.flatMap(answer => ('why' in answer ? [answer.why] : []))[0] ?? 'no member answers';
      throw new Failure('task-failed', `no member reports the size of its database: ${why}`, {
        choices: [seeStatus()],
      });
    }
    const nospace = cluster.alarms.some(alarm => alarm.kind === 'NOSPACE');
    const revision = Math.max(...answering.map(({ status }) => status?.revision ?? 0));
    return {
      ...resultOf(spaces, nospace),
      history: !spaces.every(isTiny) && (await hasHistory(client, revision)),
    };
  },
});

function resultOf(
  spaces: readonly { readonly name: string; readonly size: number; readonly inUse: number; readonly quota: number }[],
  nospace: boolean,
): Omit<Static<typeof returns>, 'history'> {
  return {
    members: spaces.map(({ name, size, inUse, quota }) => ({
      name,
      size,
      in_use: inUse,
      unused_percent: Math.floor((100 * Math.max(0, size - inUse)) / Math.max(1, size)),
      quota,
    })),
    percent: Math.max(...spaces.map(({ size, quota }) => (quota < 0 ? 0 : Math.round((100 * size) / quota)))),
    fragmented: spaces.some(isFragmented),
    nospace,
    summary: spaces
      .map(({ name, size, quota }) => `${name} ${inMib(size)} ${quota < 0 ? 'without a quota' : `of ${inMib(quota)}`}`)
      .join(', '),
  };
}
