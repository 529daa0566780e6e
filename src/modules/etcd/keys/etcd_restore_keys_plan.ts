import { commandFor } from '../../../core/commands/next-command.ts';
import { noRisks } from '../../../core/guard.ts';
import { act } from '../../../core/module.ts';
import { closedObject, Type } from '../../../core/schema.ts';
import { accessOf } from '../../../etcd/client/access.ts';
import { readCluster } from '../../../etcd/client/read-cluster.ts';
import { keyText } from '../../../etcd/model/contents/key-names.ts';
import { linesAbout } from '../snapshots/snapshot-source.ts';
import { checkQuota, type KeyPlan, keyParams, MAX_LISTED, planKeys, readStoredKeys, withSize } from './planned-keys.ts';

const params = closedObject(keyParams);

const returns = Type.Object({
  changed: Type.Literal(false),
  snapshot: Type.String(),
  sha256: Type.String(),
  revision: Type.Integer({ description: 'The revision of the cluster at which the keys were compared.' }),
  create_count: Type.Integer(),
  overwrite_count: Type.Integer(),
  too_large_count: Type.Integer({ description: 'The keys whose values etcd or etcdctl would not accept.' }),
  about: Type.Array(Type.String(), {
    description: "The snapshot's time, revision and number of keys, as lines for a person.",
  }),
  summary: Type.Array(Type.String(), { description: 'The keys, and what is left out, as lines for a person.' }),
});

export const etcdRestoreKeysPlan = act<typeof params, typeof returns>({
  name: 'etcd_restore_keys_plan',
  guarded: false,
  summary: 'Lists the keys below a prefix that a snapshot would bring back, and checks that they fit below the quota.',
  description: [
    "It leaves out quorate's own keys, and those that had a lease, which would never expire without it. It fails if the snapshot has no such keys, and if",
    'they are objects of Kubernetes.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'From the newest snapshot',
      yaml: '- etcd_restore_keys_plan:\n    directory: /var/backups/etcd\n    prefix: /app/\n  register: planned',
    },
  ],
  repeat: () => 'safe',
  changes: () => 'no',
  risks: noRisks,
  async apply(host, given) {
    const stored = await readStoredKeys(host, given);
    const view = await readCluster(host, accessOf(host));
    const plan = await planKeys(view, stored, given);
    await checkQuota(view, plan.puts);
    const overwrite_count = plan.puts.filter(({ revision }) => revision > 0).length;
    const key = given.offsite_key === '' ? [] : ['--offsite-key', given.offsite_key];
    const options = [stored.name, 'live', `--prefix=${given.prefix}`, ...key, '--json'];
    return {
      changed: false,
      snapshot: stored.name,
      sha256: stored.sha256,
      revision: plan.revision,
      create_count: plan.puts.length - overwrite_count,
      overwrite_count,
      too_large_count: plan.tooLarge.length,
      about: linesAbout(stored, stored),
      summary: summaryOf(plan, given.overwrite, commandFor(host, { report: 'inspect', options })),
    };
  },
});

function summaryOf({ puts, tooLarge, leftOut }: KeyPlan, overwrite: boolean, listAll: string): string[] {
  const lines = puts
    .toSorted((a, b) => Math.sign(b.revision) - Math.sign(a.revision))
    .slice(0, MAX_LISTED)
    .map(({ key, revision }) => `${revision === 0 ? 'create' : 'overwrite'} ${keyText(key)}`);
  if (puts.length > MAX_LISTED) lines.push(`… and ${puts.length - MAX_LISTED} more. To list all: ${listAll}`);
  lines.push(...tooLarge.map(put => `cannot write ${withSize(put)}: it is larger than a request to etcd may be`));
  const reasons: readonly (readonly [number, string])[] = [
    [leftOut.present, overwrite ? 'that have the same value' : 'that exist; -e overwrite=true replaces their values'],
    [leftOut.leased, 'that had a lease, and would never expire'],
    [leftOut.own, "of quorate's own"],
  ];
  return [...lines, ...reasons.flatMap(([count, why]) => (count === 0 ? [] : `left out: ${count} ${why}`))];
}
