import { choicesAsHint, writeChoice } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';

/** Returns the failure of a task that needs a newer etcd. */
export function oldVersionFailure(message: string, minimum: string): Failure {
  const purpose = `Install etcd ${minimum} or later on the nodes. To restart the members with it`;
  const choice = { purpose, command: { playbook: 'update-etcd' } };
  return new Failure('version-refused', message, {
    hint: choicesAsHint([writeChoice(choice)]),
    advice: { choices: [choice] },
  });
}
