import { ONLY_STATUS } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { inspectStart } from '../../etcd/client/restart/next-start.ts';
import { deletedData } from '../../etcd/model/restart/obstacles.ts';

/** Throws Failure `condition-not-met` unless the host's running etcd is known to have its files on the disk. */
export async function requireFilesInPlace(host: Probe): Promise<void> {
  const facts = await inspectStart(host, await readSettings(host));
  if ('why' in facts) throw new Failure('condition-not-met', `etcd on ${host.name} cannot be verified: ${facts.why}`);
  const [deletion] = deletedData(facts.value);
  if (!deletion) return;
  throw new Failure('condition-not-met', `etcd on ${host.name} would not start again, because ${deletion.why}`, {
    note: 'do not stop it, because it may have the only copy of its data open',
    choices: [ONLY_STATUS],
  });
}
