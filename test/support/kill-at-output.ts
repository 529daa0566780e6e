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
