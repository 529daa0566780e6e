import { type Diagnostic, hasErrors } from '../../core/diagnostic.ts';
import type { Inventory } from '../../core/inventory.ts';
import { keywordOf, type Step, sectionsOf, type Task, tasksOf } from '../../core/plan.ts';
import type { RunCommandOptions } from '../../core/run-options.ts';
import type { Scope } from '../../core/template.ts';
import { exit, type Io } from '../../io/io.ts';
import { playbookPath } from '../../io/playbook-paths.ts';
import { printDiagnostics } from '../../io/print-diagnostics.ts';
import type { Playbook } from '../../language/analysis/analyze-playbook.ts';
import type { CheckedPlay } from '../../language/analysis/checked-play.ts';
import { inputsOf, scopeOf, undeclaredInputs, withoutSecrets } from '../../language/analysis/inputs.ts';
import { nothingToRun } from '../../language/plan/resolve.ts';
import { selectSteps, unknownTags } from '../../language/plan/tags.ts';
import { Findings } from '../../language/syntax/findings.ts';
import { readInputs } from '../../project/inputs/inputs.ts';
import { loadInventory } from '../../project/inventory/hosts.ts';
import { planOf } from '../../project/plan.ts';
import { loadPlaybook } from '../../project/playbook.ts';
import { prepareRun } from '../../project/read-conventions.ts';
import { stepName } from '../../runner/interpreter/variables/step-name.ts';
import { type ListedPlay, type ListedTask, renderListing } from '../output/listing.ts';
import { withVisibleText } from '../output/text/visible-events.ts';

/** A play to list; `hosts` is absent if they are not known. */
interface Chosen {
  readonly play: CheckedPlay;
  readonly number: number;
  readonly tasks: readonly Step[];
  readonly hosts?: readonly string[];
  /** The known values of the play's params, except secrets. */
  readonly params: Scope;
}

/**
 * Implements `quorate run` with `--list-hosts`, `--list-tasks`, `--list-tags` or `--syntax-check`: prints the errors in
 * the playbook, or its contents after `--limit`, `--tags` and `--skip-tags`. Nothing runs, and no host is contacted. An
 * inventory and all inputs are required only with `--list-hosts` or `--limit`, which need the hosts.
 */
export async function listCommand(process: Io, name: string, given: RunCommandOptions): Promise<number> {
  const prepared = await prepareRun(process, name, given);
  if (!prepared) return exit.invalid;
  const { io, options } = prepared;
  const plays = options.listHosts || options.limit ? await ofPlan(io, name, options) : await ofText(io, name, options);
  if (!plays) return exit.invalid;
  const shown = isOnlyChecked(options) ? [] : withVisibleText(plays.map(p => listed(p, options)));
  io.out.write(renderListing(playbookPath(io, name), shown));
  return exit.done;
}

const isOnlyChecked = ({ listHosts, listTasks, listTags }: RunCommandOptions): boolean =>
  !listHosts && !listTasks && !listTags;

/** Returns the plays of the resolved plan, with their hosts. */
async function ofPlan(io: Io, name: string, options: RunCommandOptions): Promise<readonly Chosen[] | undefined> {
  const planned = await planOf(io, name, options);
  if (typeof planned === 'number') return undefined;
  return planned.plan.plays.flatMap(({ id, tasks, hosts, params, secretParams }) => {
    const { plays } = planned.playbook;
    const play = plays.find(one => one.id === id);
    const shown = Object.entries(params).filter(([param]) => !secretParams.includes(param));
    if (!play) return [];
    return [{ play, number: plays.indexOf(play) + 1, tasks, hosts, params: scopeOf(new Map(shown)) }];
  });
}

/**
 * Returns the plays from the playbook's source, without resolving a plan. Inputs may be missing, but those that are
 * given must be valid.
 */
async function ofText(io: Io, name: string, options: RunCommandOptions): Promise<readonly Chosen[] | undefined> {
  const { inventory: file, extraVars = [], tags = [], skipTags: skip = [], modules: folders } = options;
  const hosts = file === undefined ? undefined : await loadInventory(io, file, playbookPath(io, name));
  const inputs = await readInputs(io, extraVars);
  const files = new Map<string, string>();
  const read = await loadPlaybook(io, name, {
    files,
    inventory: hosts,
    inputs: inputs.value,
    folders,
    following: options.thenRun,
  });
  const diagnostics: Diagnostic[] = [...read.diagnostics, ...inputs.diagnostics, ...(hosts?.diagnostics ?? [])];
  const plays = read.value?.plays ?? [];
  const selection = { tags, skip };
  const given = inputs.value && withoutSecrets(plays, inputs.value);
  if (given && read.value) diagnostics.push(...undeclaredInputs(plays, given));
  if (read.value)
    diagnostics.push(
      ...unknownTags(
        plays.flatMap(play => play.tasks),
        selection,
      ),
    );
  const chosen = plays.flatMap((play, i): readonly Chosen[] => {
    const { values, diagnostics: wrong } = given
      ? inputsOf(play, given, hosts?.value)
      : { values: new Map(), diagnostics: [] };
    diagnostics.push(...wrong.filter(({ code }) => code !== 'missing-input'));
    const secret = new Set(play.params.filter(param => param.secret).map(param => param.name));
    const shown = [...values].filter(([param]) => !secret.has(param));
    const tasks = selectSteps(play.tasks, selection);
    return [...tasksOf(tasks)].length === 0 ? [] : [{ play, number: i + 1, tasks, params: scopeOf(new Map(shown)) }];
  });
  if (!hasErrors(diagnostics) && chosen.length === 0) diagnostics.push(nothingToRun(selection, []));
  const shown = options.syntaxCheck ? await asInLint(diagnostics, read.value, hosts?.value, files) : diagnostics;
  await printDiagnostics(io, shown);
  return hasErrors(diagnostics) ? undefined : chosen;
}

/**
 * Adds the findings of the lint rules, as warnings because they do not prevent a run. Findings that an ignore comment
 * suppresses are omitted.
 */
async function asInLint(
  diagnostics: readonly Diagnostic[],
  playbook: Playbook | undefined,
  inventory: Inventory | undefined,
  files: ReadonlyMap<string, string>,
): Promise<readonly Diagnostic[]> {
  const { checkRules } = await import('../../lint/check-rules.ts');
  const { withoutIgnored } = await import('../../lint/ignores.ts');
  const ofRules = playbook ? checkRules(playbook.sequences(), inventory) : [];
  const found = new Findings();
  found.report(...diagnostics, ...ofRules.map((one): Diagnostic => ({ ...one, severity: 'warning' })));
  return withoutIgnored(found.diagnostics, files);
}

function listed(chosen: Chosen, { listHosts, listTasks, listTags }: RunCommandOptions): ListedPlay {
  const { play, number, tasks, hosts, params } = chosen;
  const pattern = stepName({ name: play.hosts }, '', params);
  const tags = new Set([...tasksOf(tasks)].flatMap(task => task.tags));
  return {
    number,
    pattern,
    name: stepName(play, pattern, params),
    hosts: listHosts ? hosts : undefined,
    ...(listTasks ? { tasks: [...linesOf(tasks, params, 0)], handlers: [...linesOf(play.handlers, params, 0)] } : {}),
    tags: listTags ? [...tags].sort() : undefined,
  };
}

/** Tasks of blocks and imports are listed at the level of the block or import itself. */
function* linesOf(steps: readonly Step[], params: Scope, depth: number, role?: string): Generator<ListedTask> {
  for (const step of steps) {
    switch (step.kind) {
      case 'task': {
        const line = lineOf(step, params);
        yield { ...line, text: role === undefined ? line.text : `${role} : ${line.text}`, depth };
        break;
      }
      case 'block':
        yield* linesOf(sectionsOf(step), params, depth, role);
        break;
      case 'include': {
        const { mode, file, name, loop, tags, body } = step;
        const inside = step.role?.name ?? role;
        if (mode === 'include') {
          const what = `${keywordOf(step)} ${step.role?.name ?? file}`;
          const called = name ? `${stepName(step, '', params)}: ${what}` : what;
          yield { text: loop ? `${called}, for each item` : called, depth, tags };
        }
        yield* linesOf(body, params, mode === 'include' ? depth + 1 : depth, inside);
        break;
      }
      case 'flush':
        yield { text: 'meta: flush_handlers', depth, tags: step.tags };
        break;
      case 'end':
        yield { text: `meta: end_${step.of}`, depth, tags: step.tags };
        break;
    }
  }
}

function lineOf(task: Task, params: Scope): ListedTask {
  const role = task.roles?.at(-1)?.name;
  const name = stepName(task, task.module.name, params);
  return { text: role === undefined ? name : `${role} : ${name}`, depth: 0, tags: task.tags };
}
