import { posix } from 'node:path';
import { type Diagnostic, hasErrors, type Outcome, withHint } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import { groupsVariable, type Inventory } from '../../core/inventory.ts';
import {
  type BatchSize,
  callsIn,
  changesInventory,
  type Plan,
  type Play,
  type Step,
  tasksOf,
} from '../../core/plan.ts';
import { sourceText } from '../../core/source.ts';
import { literalText, type Scope, type Template } from '../../core/template.ts';
import { OMIT, type Unknown, unknownIn, type Value } from '../../core/value.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { isSecretName } from '../analysis/analysis.ts';
import type { Playbook } from '../analysis/analyze-playbook.ts';
import type { CheckedPlay } from '../analysis/checked-play.ts';
import { type Inputs, inputsOf, undeclaredInputs, withoutSecrets } from '../analysis/inputs.ts';
import { ansibleValues, type PlayFacts } from '../analysis/names/ansible-names.ts';
import { nearMiss } from '../hints/did-you-mean.ts';
import { type Selected, selectHosts } from '../runtime/hosts/host-patterns.ts';
import { plainJson } from '../runtime/numbers.ts';
import { hostOrders } from '../syntax/keywords.ts';
import { batchSizes, serialWanted } from '../syntax/serial.ts';
import { inOrderOf, needsMembers, withMembers } from './members.ts';
import { startingAt } from './start-at.ts';
import { emptyIncludes, type Selection, selectSteps, unknownTags } from './tags.ts';
import { unsetRegisters } from './unset-registers.ts';

export interface ResolveOptions {
  readonly inventory: Inventory;
  readonly inputs: Inputs;
  /** The host patterns of `--limit`. An empty list means no limit. */
  readonly limit: readonly string[];
  readonly selection: Selection;
  /** The name of the task to begin with. */
  readonly startAt?: string | undefined;
  /** The working directory, to which relative paths refer. */
  readonly folder?: string;
  readonly mergesMaps?: boolean;
  /** The tags that the configuration skips in every playbook. They need not occur in this playbook. */
  readonly alwaysSkipped?: readonly string[] | undefined;
  /** The value of `hostvars`, available once a play begins. */
  readonly hostvars?: Value;
  /** The hosts of the etcd members, leader last, available once a play begins. */
  readonly members?: readonly string[] | undefined;
}

/** Selects hosts and tasks and resolves inputs. Returns the plan, or all errors that prevent the run. */
export function resolve(playbook: Playbook, given: ResolveOptions): Outcome<Plan> {
  const options = { ...given, inputs: withoutSecrets(playbook.plays, given.inputs) };
  const { inventory, limit, selection } = options;
  const allSteps = playbook.plays.flatMap(p => p.tasks);
  const handlers = playbook.plays.flatMap(p => p.handlers);
  const diagnostics: Diagnostic[] = [
    ...undeclaredInputs(playbook.plays, options.inputs),
    ...unknownTags(allSteps, {
      ...selection,
      skip: selection.skip.filter(tag => !options.alwaysSkipped?.includes(tag)),
    }),
    ...emptyIncludes(allSteps, selection),
  ];
  const limited = limit.length > 0 ? selectHosts(limit, inventory) : undefined;
  diagnostics.push(
    ...noHosts(limited, inventory, '--limit', playbook.plays.some(isStrict) || limit.join().includes('!')),
  );
  const hasNewHosts = changesInventory(allSteps);
  const all = playbook.plays.flatMap(play =>
    hasNewHosts || dependsOnHosts(play) || needsMembers(play, inventory)
      ? resolveLatePlay(play, options, diagnostics)
      : resolvePlay(play, options, diagnostics),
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
  // A run in which no play has hosts would not do what the user asked for, so that is an error.
  if (plays.length === 0) return withoutPlays(playbook, diagnostics);
  if (hasErrors(diagnostics)) return { diagnostics };
  return { value: { source: playbook.source, plays }, diagnostics };
}

function withoutPlays({ source }: Playbook, found: readonly Diagnostic[]): Outcome<Plan> {
  const asError = (one: Diagnostic): Diagnostic => (one.code === 'no-hosts' ? { ...one, severity: 'error' } : one);
  const diagnostics = hasErrors(found) ? found : found.map(asError);
  return hasErrors(diagnostics) ? { diagnostics } : { value: { source, plays: [] }, diagnostics };
}

/** True if the play uses quorate's `params` or `expect_hosts`. Such a play must not be skipped for lack of hosts. */
const isStrict = ({ extraVars, expectHosts }: CheckedPlay): boolean => !extraVars || expectHosts !== undefined;

/** True if the keywords of a play use `hostvars`, directly or through its vars. */
function dependsOnHosts({ hosts, serial, vars, fileVars }: CheckedPlay): boolean {
  const used = new Set([hosts, serial].flatMap(template => template ?? []));
  // The loop also visits the templates that it adds.
  for (const template of used) {
    for (const { name } of template.uses()) {
      const variable = fileVars.get(name) ?? vars.get(name);
      if (variable) used.add(variable);
    }
  }
  // Search the source text, because `hostvars[host].name` is recorded only as a use of `name`.
  return [...used].some(template => /\bhostvars\b/.test(sourceText(template.span)));
}

/**
 * Resolves a play whose hosts are known only when it begins. Until then, it has the matching hosts of the current
 * inventory.
 */
function resolveLatePlay(play: CheckedPlay, options: ResolveOptions, diagnostics: Diagnostic[]): readonly Play[] {
  const isOfMembers = needsMembers(play, options.inventory);
  const completed = (inventory: Inventory, members?: readonly string[]): Inventory =>
    isOfMembers ? withMembers(inventory, members) : inventory;
  const begin = (inventory: Inventory, hostvars: Value, members?: readonly string[]): Play | undefined | Unknown => {
    const now = { ...options, inventory: completed(inventory, members), hostvars, members };
    const unknown = unknownIn(play.hosts.render(scopeOfPlay(play, now)));
    if (unknown) return unknown;
    const found: Diagnostic[] = [];
    const [begun] = resolvePlay(play, now, found);
    const error = found.find(({ severity, code }) => severity === 'error' && code !== 'no-hosts');
    if (error) throw new Failure(error.code, error.message, error.span ? { span: error.span } : {});
    return begun;
  };
  const found = dependsOnHosts(play) ? [...inputsOf(play, options.inputs, options.inventory).diagnostics] : [];
  const known = dependsOnHosts(play)
    ? undefined
    : resolvePlay(play, { ...options, inventory: completed(options.inventory) }, found)[0];
  diagnostics.push(...found.filter(({ code }) => code !== 'no-hosts' && code !== 'host-count'));
  return [{ ...(known ?? playWithoutHosts(play, options)), begin, needsMembers: isOfMembers }];
}

function paramsOf(play: CheckedPlay, { inputs, inventory }: ResolveOptions): Play['params'] {
  return { ...play.extraVars, ...Object.fromEntries(inputsOf(play, inputs, inventory).values) };
}

/** Resolves the parts of a play that do not depend on its hosts. */
function playWithoutHosts(play: CheckedPlay, options: ResolveOptions): Play {
  const { id, name, span, vars, fileVars, lateFiles, extraVars, extraTemplates, handlers, inherited } = play;
  const { mergesMaps, selection } = options;
  return withoutUndefined({
    id,
    name: literalText(name) ?? 'hosts that are chosen during the run',
    span,
    hosts: [],
    params: paramsOf(play, options),
    defaultedParams: play.params.map(p => p.name).filter(param => !Object.hasOwn(options.inputs.values, param)),
    secretParams: [
      ...play.params.filter(p => p.secret).map(p => p.name),
      ...Object.keys(extraVars ?? {}).filter(isSecretName),
    ],
    vars,
    tasks: selectSteps(play.tasks, selection),
    handlers,
    fileVars: fileVars.size > 0 ? fileVars : undefined,
    lateFiles: lateFiles.length > 0 ? lateFiles : undefined,
    extraVars,
    extraTemplates: extraTemplates.size > 0 ? extraTemplates : undefined,
    login: inherited.login,
    mergesMaps: mergesMaps || undefined,
    beginsPlaybook: play.beginsPlaybook,
  });
}

function resolvePlay(play: CheckedPlay, options: ResolveOptions, diagnostics: Diagnostic[]): readonly Play[] {
  const { inventory, inputs, selection, limit } = options;
  const given = inputsOf(play, inputs, inventory);
  diagnostics.push(...given.diagnostics);
  if (given.diagnostics.length > 0) return [];
  const scope = scopeOfPlay(play, options);
  const render = (template: Template | undefined): Value | undefined => {
    if (!template) return undefined;
    try {
      const value = plainJson(template.render(scope));
      return value === OMIT || value === null ? undefined : value;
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
  const problems = noHosts(selected, inventory, '`hosts`', isStrict(play)).map(d => ({ ...d, span: play.hosts.span }));
  diagnostics.push(...problems);
  const asked = render(play.order);
  const order = hostOrders.find(one => one === asked);
  const allowed = new Set(limit.length > 0 ? selectHosts(limit, inventory).hosts : selected.hosts);
  const unordered = selected.hosts.filter(host => allowed.has(host));
  const hosts = inOrder(unordered, order, options.members);
  const serial = serialOf(render(play.serial), play.serial, diagnostics);
  const maxFailPercentage = render(play.maxFailPercentage);
  const strategy = render(play.strategy) || 'linear';
  const tasks = selectSteps(play.tasks, selection);
  diagnostics.push(...unknownDelegates([...tasks, ...play.handlers], inventory));
  if (hosts.length > 0) diagnostics.push(...misplacedCalls(tasks, hosts, inventory));
  if (expected !== undefined && hosts.length !== expected) {
    diagnostics.push({
      code: 'host-count',
      severity: 'error',
      message: `the play must have ${expected} host${expected === 1 ? '' : 's'}; it has ${hosts.length}${hosts.length > 0 ? `: ${hosts.join(', ')}` : ''}`,
      span: play.expectHosts?.span ?? play.span,
      hint: limit.length > 0 ? '--limit counts too' : undefined,
    });
  }
  if (hosts.length === 0 && problems.length === 0) {
    const limitedAway = selected.hosts.length > 0;
    diagnostics.push({
      code: 'no-hosts',
      severity: limitedAway || !isStrict(play) ? 'warning' : 'error',
      message: limitedAway ? 'no host of the play is within --limit; it is left out' : 'the play has no hosts',
      span: play.hosts.span,
    });
  }
  if (hosts.length === 0 || !hasTasks(tasks)) return [];
  return [
    withoutUndefined({
      ...playWithoutHosts(play, options),
      name: typeof name === 'string' ? name : patterns.join(', '),
      hosts,
      unordered: order === undefined ? undefined : unordered,
      forks: typeof forks === 'number' && forks > 0 ? forks : undefined,
      serial: serial.length > 0 ? serial : undefined,
      roleVars: play.roleVars.size > 0 ? play.roleVars : undefined,
      roleDefaults: new Map([
        ...ansibleNamesOf(
          play,
          { hosts: unordered, playName: typeof name === 'string' ? name : patterns.join() },
          options,
        ),
        ...play.roleDefaults,
      ]),
      when: play.when.length > 0 ? play.when : undefined,
      free: strategy === 'linear' ? undefined : true,
      lowersFaultTolerance: play.lowersFaultTolerance || undefined,
      forceHandlers: render(play.forceHandlers) === true || undefined,
      anyErrorsFatal: play.anyErrorsFatal || undefined,
      maxFailPercentage: typeof maxFailPercentage === 'number' ? maxFailPercentage : undefined,
    }),
  ];
}

/** Builds the scope for a play's keywords: the values known before the run, and the play's own vars. */
function scopeOfPlay(play: CheckedPlay, options: ResolveOptions): Scope {
  const { vars, fileVars, extraTemplates, span } = play;
  const { inventory, hostvars, folder = '/' } = options;
  const values = new Map<string, Value | undefined>([
    ...Object.entries(paramsOf(play, options)),
    ['groups', groupsVariable(inventory)],
    ['hostvars', hostvars],
    ['playbook_dir', posix.resolve(folder, posix.dirname(span.source.name))],
    ['omit', OMIT],
  ]);
  const open = new Set<Template>();
  const scope: Scope = {
    get(name) {
      const ofPlay = values.has(name) ? undefined : (fileVars.get(name) ?? vars.get(name));
      const template = extraTemplates.get(name) ?? ofPlay;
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

function ansibleNamesOf(
  { span }: CheckedPlay,
  ofPlay: Pick<PlayFacts, 'hosts' | 'playName'>,
  { inventory, selection, folder = '/' }: ResolveOptions,
): ReadonlyMap<string, Template> {
  const { sources = [inventory] } = inventory;
  return ansibleValues({
    span,
    ...ofPlay,
    playbookDir: posix.resolve(folder, posix.dirname(span.source.name)),
    inventories: sources.map(({ origin, hosts }) => ({ origin: posix.resolve(folder, origin), hosts })),
    tags: selection.tags,
    skipTags: selection.skip,
  });
}

/** True if the steps contain a task, or include a tasks file that is read only during the run. */
function hasTasks(steps: readonly Step[]): boolean {
  return steps.some(step => {
    if (step.kind === 'include') return step.late !== undefined || hasTasks(step.body);
    return step.kind === 'block' ? hasTasks([...step.body, ...step.always]) : step.kind === 'task';
  });
}

function inOrder(
  hosts: readonly string[],
  order: (typeof hostOrders)[number] = 'inventory',
  members?: readonly string[],
): readonly string[] {
  switch (order) {
    case 'leader_last':
      return inOrderOf(hosts, members);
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

/** Returns the batch sizes from `serial`, or an empty list if it is not set. */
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

/**
 * Reports host patterns that match nothing. As in Ansible, this is a warning, unless the name resembles a known one or
 * `isError` is set.
 */
function noHosts(
  selected: Selected | undefined,
  inventory: Inventory,
  by: string,
  isError: boolean,
): readonly Diagnostic[] {
  return (selected?.unmatched ?? []).map(({ part, hint }) => ({
    code: 'no-hosts',
    severity: isError || hint !== undefined ? 'error' : 'warning',
    message: `${by}: nothing in the inventory (${inventory.origin}) is called \`${part}\``,
    hint: hint ?? 'see `quorate inventory` for the hosts and groups there are',
  }));
}

/**
 * Reports procedure calls from a play with the wrong hosts. The play must have exactly the hosts that the procedure is
 * written for.
 */
function misplacedCalls(steps: readonly Step[], hosts: readonly string[], inventory: Inventory): readonly Diagnostic[] {
  return callsIn(steps).flatMap(({ span, procedure }): readonly Diagnostic[] => {
    const wanted = selectHosts([procedure.hosts], inventory).hosts;
    if (wanted.length === hosts.length && wanted.every(host => hosts.includes(host))) return [];
    const message = `${procedure.name} runs on ${procedure.hosts}, and this play on ${hosts.join(', ')}`;
    const hint = `call it from a play with \`hosts: ${procedure.hosts}\`; other tasks can use \`delegate_to\``;
    return [{ code: 'host-count', severity: 'error', message, span, hint }];
  });
}

/** Reports literal `delegate_to` hosts that are not in the inventory. */
function unknownDelegates(steps: readonly Step[], inventory: Inventory): readonly Diagnostic[] {
  return [...tasksOf(steps)].flatMap(({ delegateTo }): readonly Diagnostic[] => {
    const host = literalText(delegateTo);
    if (!delegateTo || !host || inventory.hosts.has(host)) return [];
    const hint = nearMiss(host, inventory.hosts.keys());
    return [
      {
        code: 'no-hosts',
        severity: 'error',
        message: `there is no host \`${host}\` in the inventory (${inventory.origin})`,
        span: delegateTo.span,
        ...withHint(hint),
      },
    ];
  });
}

/** The error for a `--start-at-task` name that matches no task. */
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
