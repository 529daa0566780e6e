import { posix } from 'node:path';
import type { Diagnostic, Outcome } from '../../core/diagnostic.ts';
import { hasErrors } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import type { Inventory } from '../../core/inventory.ts';
import { type BatchSize, changesInventory, type Plan, type Play, type Step, tasksOf } from '../../core/plan.ts';
import type { Scope, Template } from '../../core/template.ts';
import { type Json, OMIT, type Value } from '../../core/value.ts';
import { type Selected, selectHosts } from '../../inventory/host-patterns.ts';
import { isSecretName } from '../analysis/analysis.ts';
import type { CheckedPlay } from '../analysis/analyze-play.ts';
import type { Playbook } from '../analysis/analyze-playbook.ts';
import { type Inputs, inputsOf, scopeOf, undeclaredInputs, withoutSecrets } from '../analysis/inputs.ts';
import { ansibleValues } from '../analysis/names/ansible-names.ts';
import { didYouMean } from '../hints/did-you-mean.ts';
import { hostOrders } from '../syntax/parse-keywords.ts';
import { batchSizes, serialWanted } from '../syntax/serial.ts';
import { startingAt } from './start-at.ts';
import { emptyIncludes, type Selection, selectSteps, unknownTags } from './tags.ts';
import { unsetRegisters } from './unset-registers.ts';

export interface ResolveOptions {
  readonly inventory: Inventory;
  readonly inputs: Inputs;
  /** Patterns of hosts; empty: no limit. */
  readonly limit: readonly string[];
  readonly selection: Selection;
  /** The name of the task to begin with. */
  readonly startAt?: string | undefined;
  /** The working directory, to which relative paths refer. */
  readonly folder?: string;
}

/** Chooses hosts and tasks and works out the inputs: what is to be run, or everything that keeps it from being run. */
export function resolve(playbook: Playbook, given: ResolveOptions): Outcome<Plan> {
  const options = { ...given, inputs: withoutSecrets(playbook.plays, given.inputs) };
  const { inventory, limit, selection } = options;
  const allSteps = playbook.plays.flatMap(p => p.tasks);
  const handlers = playbook.plays.flatMap(p => p.handlers);
  const diagnostics: Diagnostic[] = [
    ...undeclaredInputs(playbook.plays, options.inputs),
    ...unknownTags(allSteps, selection),
    ...emptyIncludes(allSteps, selection),
  ];
  const limited = limit.length > 0 ? selectHosts(limit, inventory) : undefined;
  diagnostics.push(...noHosts(limited, inventory, '--limit'));
  const hasNewHosts = changesInventory(allSteps);
  const all = playbook.plays.flatMap(play =>
    hasNewHosts ? resolveGrowingPlay(play, options, diagnostics) : resolvePlay(play, options, limited, diagnostics),
  );
  const { startAt } = options;
  const plays = startAt === undefined ? all : (startingAt(all, startAt) ?? []);
  if (startAt !== undefined && plays.length === 0 && !hasErrors(diagnostics)) diagnostics.push(noSuchTask(startAt));
  if (!hasErrors(diagnostics))
    diagnostics.push(
      ...unsetRegisters(
        [...allSteps, ...handlers],
        plays.flatMap(p => [...p.tasks, ...p.handlers]),
      ),
    );
  const isReduced = selection.tags.length + selection.skip.length + limit.length > 0 && hasTasks(allSteps);
  if (!hasErrors(diagnostics) && plays.length === 0 && isReduced) diagnostics.push(nothingToRun(selection, limit));
  if (hasErrors(diagnostics)) return { diagnostics };
  return { value: { source: playbook.source, plays }, diagnostics };
}

/**
 * A play of a playbook that adds hosts to the inventory: which hosts and groups there are is only known when it begins.
 * Before that, it has the hosts that are there already.
 */
function resolveGrowingPlay(play: CheckedPlay, options: ResolveOptions, diagnostics: Diagnostic[]): readonly Play[] {
  const selectedFrom = (inventory: Inventory, found: Diagnostic[]) => {
    const { limit } = options;
    return resolvePlay(
      play,
      { ...options, inventory },
      limit.length > 0 ? selectHosts(limit, inventory) : undefined,
      found,
    );
  };
  const found: Diagnostic[] = [];
  const known = selectedFrom(options.inventory, found);
  diagnostics.push(...found.filter(({ code }) => code !== 'no-hosts' && code !== 'host-count'));
  const begin = (inventory: Inventory) => selectedFrom(inventory, [])[0];
  const [now = emptyPlay(play)] = known;
  return [{ ...now, begin }];
}

function emptyPlay({ id, name, span, vars }: CheckedPlay): Play {
  const title = name?.literal ? String(name.render(scopeOf(new Map()))) : 'hosts that are added during the run';
  return { id, name: title, span, hosts: [], params: {}, secretParams: [], vars, tasks: [], handlers: [] };
}

function resolvePlay(
  play: CheckedPlay,
  options: ResolveOptions,
  limited: Selected | undefined,
  diagnostics: Diagnostic[],
): readonly Play[] {
  const { inventory, inputs, selection } = options;
  const given = inputsOf(play, inputs, inventory);
  const params = { ...play.extraVars, ...Object.fromEntries(given.values) };
  diagnostics.push(...given.diagnostics);
  if (given.diagnostics.length > 0) return [];
  const scope = scopeOfPlay(
    play,
    new Map([...Object.entries(params), ['groups', Object.fromEntries(inventory.groups)], ['omit', OMIT]]),
  );
  const render = (template: Template | undefined): Value | undefined => {
    if (!template) return undefined;
    try {
      const value = template.render(scope);
      return value === OMIT ? undefined : value;
    } catch (e) {
      if (!(e instanceof Failure)) throw e;
      diagnostics.push({ code: e.code, severity: 'error', message: e.message, span: e.span ?? template.span });
      return undefined;
    }
  };
  const name = render(play.name);
  const forks = render(play.forks);
  const expected = render(play.expectHosts);
  const pattern = render(play.hosts);
  const patterns = (Array.isArray(pattern) ? pattern : [pattern]).flatMap(p => (typeof p === 'string' ? [p] : []));
  const selected = selectHosts(patterns, inventory);
  const problems = noHosts(selected, inventory, '`hosts`').map(d => ({ ...d, span: play.hosts.span }));
  diagnostics.push(...problems);
  const chosen = limited ? selected.hosts.filter(host => limited.hosts.includes(host)) : selected.hosts;
  const order = hostOrders.find(one => one === render(play.order));
  const hosts = inOrder(chosen, order);
  const serial = serialOf(render(play.serial), play.serial, diagnostics);
  const maxFailPercentage = render(play.maxFailPercentage);
  const strategy = render(play.strategy) ?? 'linear';
  const tasks = selectSteps(play.tasks, selection);
  diagnostics.push(...unknownDelegates([...tasks, ...play.handlers], inventory));
  if (expected !== undefined && hosts.length !== expected) {
    diagnostics.push({
      code: 'host-count',
      severity: 'error',
      message: `the play must have ${expected} host${expected === 1 ? '' : 's'}; it has ${hosts.length}${hosts.length > 0 ? `: ${hosts.join(', ')}` : ''}`,
      span: play.expectHosts?.span ?? play.span,
      ...(limited ? { hint: '--limit counts too' } : {}),
    });
  }
  if (hosts.length === 0 && problems.length === 0) {
    const limitedAway = selected.hosts.length > 0;
    diagnostics.push({
      code: 'no-hosts',
      severity: limitedAway ? 'warning' : 'error',
      message: limitedAway ? 'no host of the play is within --limit; it is left out' : 'the play has no hosts',
      span: play.hosts.span,
    });
  }
  if (hosts.length === 0 || !hasTasks(tasks)) return [];
  return [
    {
      id: play.id,
      name: typeof name === 'string' ? name : patterns.join(', '),
      span: play.span,
      hosts,
      params,
      secretParams: [
        ...play.params.filter(p => p.secret).map(p => p.name),
        ...Object.keys(play.extraVars).filter(isSecretName),
      ],
      vars: play.vars,
      ...(play.fileVars.size > 0 ? { fileVars: play.fileVars } : {}),
      tasks,
      handlers: play.handlers,
      ...(typeof forks === 'number' && forks > 0 ? { forks } : {}),
      ...(serial.length > 0 ? { serial } : {}),
      ...(play.roleVars.size > 0 ? { roleVars: play.roleVars } : {}),
      roleDefaults: new Map([...ansibleNamesOf(play, hosts, options), ...play.roleDefaults]),
      ...(play.when.length > 0 ? { when: play.when } : {}),
      ...(strategy === 'linear' ? {} : { free: true }),
      ...(play.lowersFaultTolerance ? { lowersFaultTolerance: true } : {}),
      ...(isYes(render(play.forceHandlers)) ? { forceHandlers: true } : {}),
      ...(play.anyErrorsFatal ? { anyErrorsFatal: true } : {}),
      ...(typeof maxFailPercentage === 'number' ? { maxFailPercentage } : {}),
    },
  ];
}

/** What the keywords of a play see: values that are known before the run, and the play's own vars. */
function scopeOfPlay({ vars, fileVars }: CheckedPlay, values: ReadonlyMap<string, Value>): Scope {
  const open = new Set<Template>();
  const scope: Scope = {
    get(name) {
      const template = values.has(name) ? undefined : (fileVars.get(name) ?? vars.get(name));
      if (!template || open.has(template)) return values.get(name);
      open.add(template);
      try {
        return template.render(scope);
      } finally {
        open.delete(template);
      }
    },
  };
  return scope;
}

/** A variable from the command line can be a text. */
function isYes(value: Value | undefined): boolean {
  return value === true || value === 1 || (typeof value === 'string' && /^(?:yes|true|on|1)$/i.test(value));
}

function ansibleNamesOf(
  { span, name }: CheckedPlay,
  hosts: readonly string[],
  { inventory: { origin }, selection, folder = '/' }: ResolveOptions,
): ReadonlyMap<string, Template> {
  const inventoryFile = posix.resolve(folder, origin);
  return ansibleValues({
    span,
    hosts,
    playbookDir: posix.resolve(folder, posix.dirname(span.source.name)),
    inventoryFile,
    inventoryDir: posix.dirname(inventoryFile),
    playName: name?.literal ? String(name.render({ get: () => undefined })) : '',
    tags: selection.tags,
    skipTags: selection.skip,
  });
}

/** True if there is a task, or a file of tasks that is only known later. */
function hasTasks(steps: readonly Step[]): boolean {
  return steps.some(step => {
    if (step.kind === 'include') return step.late !== undefined || hasTasks(step.body);
    return step.kind === 'block' ? hasTasks([...step.body, ...step.always]) : step.kind === 'task';
  });
}

function inOrder(hosts: readonly string[], order: (typeof hostOrders)[number] = 'inventory'): readonly string[] {
  switch (order) {
    case 'inventory':
      return hosts;
    case 'reverse_inventory':
      return hosts.toReversed();
    case 'sorted':
      return hosts.toSorted();
    case 'reverse_sorted':
      return hosts.toSorted().reverse();
  }
}

/** The sizes of the batches; none where there is no `serial`. */
function serialOf(
  value: Value | undefined,
  template: Template | undefined,
  diagnostics: Diagnostic[],
): readonly BatchSize[] {
  if (value === undefined || !template) return [];
  const sizes = batchSizes(value);
  if (sizes) return sizes;
  const message = `\`serial\` must be ${serialWanted}`;
  diagnostics.push({ code: 'invalid-value', severity: 'error', message, span: template.span });
  return [];
}

function noHosts(selected: Selected | undefined, inventory: Inventory, by: string): readonly Diagnostic[] {
  return (selected?.unmatched ?? []).map(({ part, hint }) => ({
    code: 'no-hosts',
    severity: 'error',
    message: `${by}: nothing in the inventory (${inventory.origin}) is called \`${part}\``,
    hint: hint ?? 'see `quorate inventory` for the hosts and groups there are',
  }));
}

/** Where a task is delegated to a name that is written out, the host must be there. */
function unknownDelegates(steps: readonly Step[], inventory: Inventory): readonly Diagnostic[] {
  return [...tasksOf(steps)].flatMap((task): readonly Diagnostic[] => {
    if (!task.delegateTo?.literal) return [];
    const host = String(task.delegateTo.render(scopeOf(new Map())));
    if (inventory.hosts.has(host)) return [];
    const hint = didYouMean(host, inventory.hosts.keys());
    return [
      {
        code: 'no-hosts',
        severity: 'error',
        message: `there is no host \`${host}\` in the inventory (${inventory.origin})`,
        span: task.delegateTo.span,
        ...(hint === undefined ? {} : { hint }),
      },
    ];
  });
}

/** Where neither hosts nor tasks are left. */
const noSuchTask = (name: string): Diagnostic => ({
  code: 'unknown-tag',
  severity: 'error',
  message: `--start-at-task: no task is called \`${name}\``,
  hint: 'see the names with --list-tasks; `*` stands for any characters',
});

export function nothingToRun(selection: Selection, limit: readonly string[]): Diagnostic {
  const asked = [
    selection.tags.length > 0 && '--tags',
    selection.skip.length > 0 && '--skip-tags',
    limit.length > 0 && '--limit',
  ];
  return {
    code: selection.tags.length + selection.skip.length > 0 ? 'unknown-tag' : 'no-hosts',
    severity: 'error',
    message: `nothing is left to run after ${asked.filter(Boolean).join(' and ')}`,
  };
}

/** For `-e`: nothing was given. */
export const noInputs: Inputs = { source: { name: '-e', text: '' }, values: {} satisfies Record<string, Json> };
