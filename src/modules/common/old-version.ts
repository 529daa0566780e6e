import { Failure } from '../../core/failure.ts';

/** Returns the failure of a task that needs a newer etcd. */
export function oldVersionFailure(message: string, minimum: string): Failure {
  const purpose = `Install etcd ${minimum} or later on the nodes. To restart the members with it`;
  return new Failure('version-refused', message, { choices: [{ purpose, command: { playbook: 'update-etcd' } }] });
}
