// Runs of playbooks on the head node of a practice cluster.
import type { StampedEvent } from '../../core/event.ts';
import { changesIn } from '../changes.ts';
import type { StageRun } from '../stage.ts';
import type { LabDriver } from './driver.ts';

/** Runs a playbook on the head node, with `--yes`. */
export async function runPlaybook(lab: LabDriver, words: readonly string[]): Promise<StageRun> {
  const argv = ['quorate', 'run', ...lab.runWords(words), '--yes', '--json'];
  const { exitCode, stdout, stderr } = await lab.exec('headnode', argv);
  return runFrom(exitCode, stdout, stderr);
}

/** Parses an event, ignoring the incomplete line that a crashed process may leave. */
export function eventIn(line: string): StampedEvent | undefined {
  return line.startsWith('{') && line.endsWith('}') ? JSON.parse(line) : undefined;
}

/** Writes a playbook of one play to the head node and runs it there. */
export async function runTasks(lab: LabDriver, tasks: readonly string[], ...words: string[]): Promise<StageRun> {
  const text = ['- hosts: headnode', '  tasks:', ...tasks.map(task => `    - ${task}`), ''].join('\n');
  await lab.must('headnode', ['tee', '/root/tasks.yml'], text);
  return runPlaybook(lab, ['/root/tasks.yml', ...words]);
}

export function runFrom(exitCode: number, stdout: string, stderr: string): StageRun {
  const events = stdout.split('\n').flatMap(line => eventIn(line) ?? []);
  const error = events.findLast(event => event.type === 'run-ended')?.error;
  return {
    exitCode,
    events,
    said: [error?.message, error?.hint, stderr].filter(Boolean).join('\n'),
    changes: changesIn(events),
  };
}
