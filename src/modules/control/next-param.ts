import { type NextCommand, STATUS } from '../../core/commands/next-command.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';

const run = closedObject({
  playbook: Type.String({ description: 'The name of a shipped playbook.' }),
  inputs: Type.Optional(
    Type.Record(Type.String(), Type.Union([Type.String(), Type.Number(), Type.Boolean(), Type.Array(Type.String())]), {
      description: 'Its inputs. Those that are false or empty are left out.',
    }),
  ),
  allow: Type.Optional(Type.Array(Type.String(), { description: 'The risks for `--allow`.' })),
});

const line = closedObject({
  shell: Type.String({ description: 'A line for a shell. If it is empty, nothing is suggested.' }),
});

/** The parameter with which `assert` and `debug` suggest a command. */
export const nextParam = Type.Union([Type.Literal('status'), run, line], {
  description:
    'A command to suggest after the message: `status`, a run with `playbook`, `inputs` and `allow`, or a line as `shell`. A command of quorate gets the inventory, the cluster and the login options of this run.',
});

export function nextCommandOf(next: Static<typeof nextParam> | undefined): NextCommand | string | undefined {
  if (next === 'status') return STATUS;
  return next && 'shell' in next ? next.shell || undefined : next;
}
