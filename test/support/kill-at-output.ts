import { expect } from 'vitest';
import type { TestLab } from './lab.ts';

/**
 * Runs a command on the head node until a line of its output matches (an extended regular expression), kills its process
 * `afterS` seconds later, and waits for its end.
 */
export function killAtOutput(lab: TestLab, command: string, at: string, afterS = 0): Promise<string> {
  const script = [
    // Empty the file first, or grep could match the output of the previous command.
    ': > /tmp/out',
    `${command} > /tmp/out 2>&1 & pid=$!`,
    `until grep -qE '${at}' /tmp/out || ! kill -0 $pid; do sleep 0.05; done`,
    `sleep ${afterS}; kill -KILL $pid`,
    'wait $pid; echo "status $?"; cat /tmp/out',
  ].join('\n');
  return lab.must('headnode', ['bash', '-c', script]);
}

/** Like `killAtOutput`, but fails with the last line of the output if the command has ended by itself. */
export async function mustKillAtOutput(lab, command, at) {
  const output = await killAtOutput(lab, command, at);
  expect(output, output.trimEnd().split('\n').at(-1)).toMatch(/^status 137$/m);
}
