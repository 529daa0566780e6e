import { ONLY_STATUS, runAgain } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import { noRisks } from '../../../core/guard.ts';
import { act } from '../../../core/module.ts';
import { closedObject, Type } from '../../../core/schema.ts';
import { countOf } from '../../../core/units/count-of.ts';
import { accessOf } from '../../../etcd/client/access.ts';
import { putUnlessChanged } from '../../../etcd/client/keys/put.ts';
import { readRange } from '../../../etcd/client/keys/range.ts';
import { readCluster } from '../../../etcd/client/read-cluster.ts';
import { keyOfText, keyText } from '../../../etcd/model/contents/key-names.ts';
import { checkQuota, keyParams, MAX_LISTED, planKeys, readStoredKeys, withSize } from './planned-keys.ts';

const params = closedObject({
  ...keyParams,
  sha256: Type.String({ description: "The snapshot's checksum, from the plan." }),
  revision: Type.Integer({ minimum: 1, description: 'The revision of the plan.' }),
});

const returns = Type.Object({
  changed: Type.Boolean(),
  restored_count: Type.Integer({ description: 'The planned keys that now have the value of the snapshot.' }),
  kept_count: Type.Integer({ description: 'The planned keys that a client has changed since the plan.' }),
  kept: Type.Array(Type.String(), { description: `The first ${MAX_LISTED} of those.` }),
});

export const etcdRestoreKeys = act<typeof params, typeof returns>({
  name: 'etcd_restore_keys',
  guarded: false,
  summary: 'Puts the keys that `etcd_restore_keys_plan` has listed into the running cluster.',
  description: [
    'Each key is written in a transaction that requires it to be as it was at the revision of the plan. So a later write is never overwritten, and the task',
    'can be repeated after an interruption. The keys arrive in batches, not all at once. If a value is too large to be written, the task',
    'restores the others, and then fails.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'After the plan',
      yaml: [
        '- etcd_restore_keys:',
        '    directory: /var/backups/etcd',
        '    prefix: /app/',
        '    snapshot: "{{ planned.snapshot }}"',
        '    sha256: "{{ planned.sha256 }}"',
        '    revision: "{{ planned.revision }}"',
      ].join('\n'),
    },
  ],
  repeat: () => 'safe',
  risks: noRisks,
  async apply(host, given) {
    const stored = await readStoredKeys(host, given);
    if (stored.sha256 !== given.sha256)
      throw new Failure('task-failed', `${stored.name} is another file than in the plan`, { choices: [runAgain()] });
    const view = await readCluster(host, accessOf(host));
    const { puts, tooLarge } = await planKeys(view, stored, given);
    const readNow = async (withValues: boolean) =>
      (await readRange(view.client, keyOfText(given.prefix), { withValues })).keys;

    // An interrupted attempt may have put some of the keys already.
    const before = await readNow(false);
    const pending = puts.filter(({ key, revision }) => (before.get(key)?.revision ?? 0) === revision);
    await checkQuota(view, pending);
    const rejected = await putUnlessChanged(host, view.client, pending);

    const after = await readNow(true);
    const accepted = puts.filter(put => !rejected.includes(put));
    const kept = accepted.filter(({ key, value }) => !after.get(key)?.value.equals(value));
    const result = {
      changed: kept.length < accepted.length,
      restored_count: accepted.length - kept.length,
      kept_count: kept.length,
      kept: kept.slice(0, MAX_LISTED).map(({ key }) => keyText(key)),
    };
    const missing = [...tooLarge, ...rejected];
    if (missing.length === 0) return result;
    const changed = kept.length > 0 ? `, and ${kept.length} stay as a client has left them since the plan` : '';
    throw new Failure(
      'task-failed',
      `${countOf(result.restored_count, 'key is', 'keys are')} restored${changed}, but these are too large to be written: ${missing.map(withSize).join(', ')}`,
      {
        note: "a request may have at most etcd's --max-request-bytes, and etcdctl sends at most 2 MiB. Restore the snapshot into a separate etcd, and copy these keys with the client that wrote them",
        result,
        choices: [{ ...ONLY_STATUS, replacesRun: 'always' }],
      },
    );
  },
});
