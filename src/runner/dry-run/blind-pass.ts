// Finds out whether an error of the dry run lies in the playbook itself. The dry run is repeated blind: from its first
// skipped change on, every result from a host is unknown. An error that occurs even so cannot depend on any change.

import { dirname, join } from 'node:path';
import type { EndedEvent, RunEvent, Where } from '../../core/event.ts';
import { type Plan, type Step, sectionsOf, stepsOf, type Task } from '../../core/plan.ts';
import type { Machine } from '../../core/template.ts';
import { runPlays } from '../interpreter/steps/run-plays.ts';
import type { RunDeps } from '../run-deps.ts';
import type { BeginPass, CheckPass } from './check-pass.ts';

/** The errors of expressions, of parameters, of `delegate_to`, and of `assert` and `fail`. */
const PLAYBOOK_ERROR_CODES: readonly string[] = [
  'undefined-name',
  'evaluation-failed',
  'invalid-value',
  'no-hosts',
  'condition-not-met',
];

/** The calls by which an expression reads something on this machine that a task or the time can change. */
const MACHINE_READS: readonly PropertyKey[] = [
  'text',
  'glob',
  'run',
  'fetch',
  'now',
  'plugin',
] satisfies (keyof Machine)[];

/** True if a task that has failed in the dry run fails in the same way whatever the skipped changes do. */
export async function failsInAnyCase(
  failed: EndedEvent,
  plan: Plan,
  deps: RunDeps,
  beginPass: BeginPass<CheckPass>,
): Promise<boolean> {
  if (!PLAYBOOK_ERROR_CODES.includes(failed.error?.code ?? '')) return false;
  const influences = new Influences(plan, failed.where);
  const machine = deps.machine && withReadListener(deps.machine, path => influences.noteLookup(path, blind));
  const silent = { ...deps, ...(machine && { machine }), emit: () => {} };
  const blind: CheckPass = beginPass(silent, event => influences.events.push(event), 'blind');
  await runPlays(plan, blind.pass);
  const end = influences.events.findIndex(event => event.type === 'ended' && isSameFailure(event, failed));
  return end >= 0 && !influences.ariseBefore(end, blind);
}

const isSameFailure = (a: EndedEvent, b: EndedEvent): boolean =>
  a.status === 'failed' && a.where.task === b.where.task && a.error?.message === b.error?.message;

/** True if the task's own keywords may get it past an error. */
export function mayRecover({ until, retries, failedWhen, ignoreErrors, loop }: Task): boolean {
  return (
    until.length > 0 || [retries, failedWhen, ignoreErrors, loop?.breakWhen].some(keyword => keyword !== undefined)
  );
}

/** Reports each read of the machine. If `look` finds a file, its real path is reported too. */
function withReadListener(machine: Machine, onRead: (path?: string) => void): Machine {
  const look: Machine['look'] = path => {
    const found = machine.look(path);
    onRead(found?.realPath);
    return found;
  };
  return new Proxy(machine, {
    get(target, name) {
      if (MACHINE_READS.includes(name)) onRead();
      return name === 'look' ? look : Reflect.get(target, name);
    },
  });
}

/** Finds ways in which skipped changes could affect a failure other than through `Unknown` values. */
class Influences {
  readonly events: RunEvent[] = [];
  readonly #lookups: { readonly at: number; readonly path: string | undefined }[] = [];
  readonly #steps: readonly Step[];
  readonly #failed: Where;

  constructor({ plays }: Plan, failed: Where) {
    this.#steps = plays.flatMap(({ tasks, handlers }) => [...stepsOf([...tasks, ...handlers])]);
    this.#failed = failed;
  }

  noteLookup(path: string | undefined, { pass }: CheckPass): void {
    if (pass.dryRun.hasSkippedChanges || pass.evidence.length > 0) this.#lookups.push({ at: this.events.length, path });
  }

  ariseBefore(end: number, { dryRun: { tasks }, pass }: CheckPass): boolean {
    // No task creates the playbook's own files, or the folders above them.
    const names = new Set(tasks.values().flatMap(({ span: { source } }) => [source.name, dirname(source.name)]));
    const playbookPaths = [...names].flatMap(name => pass.deps.machine?.look(name)?.realPath ?? []);
    const isPlaybookFile = (path: string | undefined): boolean =>
      path !== undefined && playbookPaths.some(playbookPath => join(playbookPath, '/').startsWith(join(path, '/')));
    const lookups = this.#lookups.filter(({ at }) => at <= end);
    if (lookups.some(({ at, path }) => !this.#isIsolated(this.#stepAfter(at)) && !isPlaybookFile(path))) return true;
    if (this.#steps.some(step => step.kind === 'clear' && step.what !== 'undo')) return true;

    const firstUnknown = this.events.findIndex(event => event.type === 'ended' && event.status === 'unknown');
    return this.events.slice(0, end).some((event, at) => {
      // A blind pass warns if it cannot decide whether a play ends or runs at all.
      if (event.type === 'warning') return true;
      if (event.type === 'ended') return event.status === 'unknown' && this.#hidesEffect(event.where.task, tasks);
      if (event.type !== 'task-started' || this.#isIsolated(event.task)) return false;
      const task = tasks.get(event.task);
      // A handler runs only if a change is really made, and a skipped task may write a file of variables.
      if (event.handler) return event.task === this.#failed.task || !task || mayAffectLaterSteps(task);
      return at > firstUnknown && task?.included !== undefined;
    });
  }

  /** True if a step with an unknown outcome may define names or end the play, by itself or through a `rescue`. */
  #hidesEffect(id: string, tasks: ReadonlyMap<string, Task>): boolean {
    if (this.#isIsolated(id)) return false;
    const step = tasks.get(id) ?? this.#steps.find(one => one.id === id);
    if (!step || (step.kind === 'task' ? definesUnknownNames(step) : mayAffectLaterSteps(step))) return true;
    return this.#steps.some(block => {
      if (block.kind !== 'block' || !isInside(id, block)) return false;
      return stepsOf(block.rescue).some(one => mayAffectLaterSteps(one) || (one.kind === 'task' && one.register));
    });
  }

  /** True for a step of a called procedure, which shares no variables with the failed task. */
  #isIsolated(id: string): boolean {
    const procedures = this.#steps.filter(step => step.kind === 'include' && step.procedure);
    return procedures.some(call => isInside(id, call) && !isInside(this.#failed.task, call));
  }

  /** Returns the step that was being evaluated when this many events had been emitted. */
  #stepAfter(at: number): string {
    return this.events.slice(at).find(event => event.type === 'ended')?.where.task ?? '';
  }
}

const isInside = (id: string, outer: Step): boolean => id.startsWith(`${outer.id}.`);

/** True if the task may define facts or hosts whose names only its result shows. */
const definesUnknownNames = ({ module }: Task): boolean =>
  module.setsFacts !== undefined || (module.kind === 'control' && module.addsHosts === true);

/** True if running the step, or not running it, may decide which tasks follow and which variables they see. */
function mayAffectLaterSteps(step: Step): boolean {
  switch (step.kind) {
    case 'task':
      return definesUnknownNames(step) || step.included !== undefined || 'namesFacts' in step.module;
    case 'block':
      return sectionsOf(step).some(mayAffectLaterSteps);
    case 'include':
      return (
        !step.procedure && (step.late !== undefined || step.exposes === true || step.body.some(mayAffectLaterSteps))
      );
    default:
      return step.kind === 'end';
  }
}
