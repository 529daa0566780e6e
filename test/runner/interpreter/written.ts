// Runs playbooks that are written as data, on the hosts one, two and three of ../meaning/trial.ts.
import { planOf, type Trial, type TrialOptions, trial } from '../meaning/trial.ts';

export { fail, handler, say } from '../like-ansible/scene.ts';

export interface Written extends TrialOptions {
  /** The keywords of the play, which is on the host one unless they say otherwise. */
  readonly play?: object;
  readonly files?: object;
  readonly laterPlays?: readonly object[];
}

export interface Ended extends Trial {
  /** The commands, each as `HOST:WORD`. */
  readonly words: string;
  /** The end of each task, as `NAME STATUS`. */
  readonly ends: readonly string[];
  readonly warnings: readonly string[];
  /** Resumes the run, and describes only what the resume does. */
  resume(options?: TrialOptions): Promise<Ended>;
}

export async function runTasks(tasks: readonly object[], written: Written = {}): Promise<Ended> {
  const { play, files, laterPlays = [], ...options } = written;
  const plays = [{ tasks, ...play }, ...laterPlays].map(one => ({ hosts: 'one', gather_facts: false, ...one }));
  const plan = await planOf({ 'site.yml': plays, ...files });
  const describe = (run: Trial, before?: Trial): Ended => {
    const events = run.journal.slice(before?.journal.length);
    const commands = run.changes.slice(before?.changes.length);
    return {
      ...run,
      words: commands.map(([host, , word]) => `${host}:${word}`).join(' '),
      ends: events.flatMap(({ type, where, status }) => (type === 'ended' ? `${where.name} ${status}` : [])),
      warnings: events.flatMap(({ type, message }) => (type === 'warning' ? message : [])),
      resume: async again => describe(await trial(plan, run, again), run),
    };
  };
  return describe(await trial(plan, undefined, options));
}
