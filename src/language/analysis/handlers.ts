import { type Hint, textOfHint } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import { unlessFailure } from '../../core/limits/or-nothing.ts';
import type { LateNotification } from '../../core/plan.ts';
import type { Span } from '../../core/source.ts';
import { literalText, type Scope } from '../../core/template.ts';
import { nearMiss } from '../hints/did-you-mean.ts';
import type { Located } from '../syntax/document.ts';
import { type Files, includedTasksPaths } from '../syntax/files.ts';
import type { taskKeywords } from '../syntax/keywords.ts';
import type { Values } from '../syntax/parse-keywords.ts';
import type { Vars } from '../syntax/parse-values.ts';
import { stepsIn } from '../syntax/parsed-files.ts';
import type { BlockSyntax, StepSyntax, TasksInclude } from '../syntax/tree.ts';
import { literalTemplate, type TypedTemplate } from '../templates/template.ts';
import { anything } from '../types/types.ts';
import type { Analysis } from './analysis.ts';
import { collectRegisters } from './include-walker.ts';
import type { Names } from './names/names.ts';

/** The maximum number of handlers that a hint lists. */
const MAX_LISTED = 20;

/** The handlers of a play or of a role. Each handler's ID is the prefix followed by its position, such as `p0.h3`. */
export interface HandlerList {
  readonly steps: readonly StepSyntax[];
  readonly prefix: string;
  readonly role?: string;
  readonly dir?: string;
  /** True for a role that is used only through `include_role`. */
  readonly isIncluded?: boolean;
}

/** Maps handler names and `listen` topics to handler IDs. */
interface HandlerIndex {
  /** The IDs in the order in which the handlers run. */
  readonly order: readonly string[];
  /** Handlers with expressions in their names. */
  readonly late: readonly LateHandler[];
  readonly named: Map<string, string>;
  readonly listening: ReadonlyMap<string, readonly string[]>;
  /** The handlers of each included role, keyed by the role's folder. */
  readonly included: ReadonlyMap<
    string,
    { readonly names: ReadonlyMap<string, string>; readonly ids: readonly string[] }
  >;
  /** Handlers of roles whose `include_role` has not been reached yet. They match only if no other handler does. */
  readonly waiting: Set<string>;
  /** The results that the handlers register. */
  readonly registers: ReadonlyMap<string, Span>;
  /** Collects the IDs of the handlers that are notified. */
  readonly notified: Set<string>;
  /** True for a tasks file that is analyzed by itself: its handlers are in the playbooks that include it. */
  readonly isOpen: boolean;
}

interface LateHandler {
  readonly id: string;
  readonly name: TypedTemplate;
}

/** The parsed value of `notify`. */
type Notified = NonNullable<Values<typeof taskKeywords>['notify']>;

const missing = (name: string): string => `no handler of the play is called \`${name}\`, or listens to it`;

function withoutWaiting(ids: readonly string[], waiting: ReadonlySet<string>): readonly string[] {
  const ready = ids.filter(id => !waiting.has(id));
  return ready.length > 0 ? ready : ids;
}

/** The handlers of a play, by the names and topics with which tasks notify them. */
export class Handlers {
  readonly #index: HandlerIndex;
  /** Handlers that can no longer be notified: the one that is being analyzed, and those above it. */
  readonly #past: ReadonlySet<string>;

  constructor(index: HandlerIndex, past: ReadonlySet<string> = new Set()) {
    this.#index = index;
    this.#past = past;
  }

  /** Returns the handlers as seen from inside handler `id`, where it is too late to notify earlier ones. */
  below(id: string): Handlers {
    const { order } = this.#index;
    return new Handlers(this.#index, new Set(order.slice(0, order.indexOf(id) + 1)));
  }

  /**
   * Activates a role's handlers when its `include_role` is reached. As in Ansible, they then take precedence over
   * others of the same name.
   */
  enter(dir: string): void {
    const { named, included, waiting } = this.#index;
    const { names = new Map<string, string>(), ids = [] } = included.get(dir) ?? {};
    for (const [name, id] of names) named.set(name, id);
    for (const id of ids) waiting.delete(id);
  }

  #idsFor(topic: string, { named, listening, waiting } = this.#index): readonly string[] | undefined {
    const ids = new Set([...(listening.get(topic) ?? []), named.get(topic)]);
    const found = withoutWaiting(
      this.#index.order.filter(id => ids.has(id)),
      waiting,
    );
    return found.length > 0 ? found : undefined;
  }

  get #topics(): readonly string[] {
    return [...new Set([...this.#index.named.keys(), ...this.#index.listening.keys()])];
  }

  /** Declares the handlers' results for the tasks after a flush. Their types are not known yet. */
  declareResults(names: Pick<Names, 'set'>): void {
    for (const [name, span] of this.#index.registers) names.set(name, anything, span);
  }

  isNotified(id: string): boolean {
    return this.#index.notified.has(id);
  }

  /** Returns the IDs of the handlers that a `notify` names. */
  idsOf(findings: Analysis, names: readonly Located<string>[]): readonly string[] {
    return names.flatMap(({ value: name, span }) => {
      const ids = this.#idsFor(name);
      if (!ids) {
        if (this.#index.isOpen || this.#index.late.length > 0 || findings.lacksNames) return [];
        const doubt = findings.needsHandlers ? findings.doubtOfTask : undefined;
        const severity = findings.needsHandlers ? 'error' : 'warning';
        findings[severity]('unknown-handler', span, missing(name), { hint: this.#hintFor(name), doubt });
        return [];
      }
      if (ids.every(id => this.#past.has(id))) {
        const message = `\`${name}\` is above this handler, so it runs only when the handlers run again`;
        findings.warning('unknown-handler', span, message, { hint: 'put it below this one', isMinor: true });
      }
      for (const id of ids) this.#index.notified.add(id);
      return ids;
    });
  }

  /**
   * Builds the notifications that are resolved after the task runs, because a handler name or `notify` contains an
   * expression.
   */
  late({ needsHandlers }: Analysis, { names, late }: Notified): readonly LateNotification[] {
    const unknown = names.filter(({ value }) => this.#index.late.length > 0 && !this.#idsFor(value));
    const templates = [...late, ...unknown.map(({ value, span }) => literalTemplate(value, span))];
    // A computed name may match any handler.
    if (templates.length > 0) for (const id of this.#index.order) this.#index.notified.add(id);
    // Snapshot the name index, because including further roles changes it.
    const { named, waiting } = this.#index;
    const here = { ...this.#index, named: new Map(named), waiting: new Set(waiting) };
    const idsOf = (name: string, scope: Scope): readonly string[] => {
      const ids = this.#find(name, scope, here);
      if (ids.length > 0 || this.#index.isOpen || !needsHandlers) return ids;
      throw new Failure('unknown-handler', missing(name), { note: textOfHint(this.#hintFor(name)) });
    };
    return templates.map(template => ({ names: template, idsOf }));
  }

  #find(name: string, scope: Scope, here: HandlerIndex): readonly string[] {
    // If the host lacks a variable in a handler's name, that handler is meant for another host.
    const late = here.late.filter(one => unlessFailure(() => one.name.render(scope)) === name).map(({ id }) => id);
    return withoutWaiting(
      [...(this.#idsFor(name, here) ?? []), ...withoutWaiting(late, here.waiting).slice(-1)],
      here.waiting,
    );
  }

  #hintFor(name: string): Hint {
    return nearMiss(name, this.#topics) ?? this.#available();
  }

  #available(): string {
    const names = this.#topics;
    const some = names.length > MAX_LISTED ? `${names.slice(0, MAX_LISTED).join(', ')} …` : names.join(', ');
    return names.length > 0 ? `there are ${some}` : 'the play has no `handlers`';
  }
}

/** Flattens blocks and `import_tasks` into the handler list, so that each handler can be notified individually. */
export function withImportedHandlers(
  files: Files,
  steps: readonly StepSyntax[],
  path: string,
  playbook = path,
): readonly StepSyntax[] {
  return steps.flatMap((step): readonly StepSyntax[] => {
    if (step.kind === 'block') {
      const inside = withImportedHandlers(files, step.body, path, playbook);
      return inside.map(inner => withValuesOf({ ...step, vars: step.values.vars ?? new Map() }, inner));
    }
    const name = step.kind === 'tasks' && step.mode === 'import' ? literalText(step.file) : undefined;
    if (step.kind !== 'tasks' || name === undefined) return [step];
    const found = includedTasksPaths(path, playbook, name).find(one => one !== path && files.get(one) !== undefined);
    const imported = found === undefined ? undefined : stepsIn(files, found)?.tree;
    return imported?.map(inner => withValuesOf(step, inner)) ?? [step];
  });
}

/** Returns the step with the keywords that it inherits from its import or block. */
function withValuesOf<S extends StepSyntax>(
  outer: TasksInclude | (BlockSyntax & { readonly vars: Vars }),
  inner: S,
): S {
  const { name: _, ...inherited } = outer.values;
  const values = {
    ...inherited,
    ...inner.values,
    when: [...(inherited.when ?? []), ...(inner.values.when ?? [])],
    vars: new Map([...outer.vars, ...('vars' in inner.values ? (inner.values.vars ?? []) : [])]),
    tags: [...(inherited.tags ?? []), ...(inner.values.tags ?? [])],
  };
  return { ...inner, values };
}

/**
 * Combines several handler lists in execution order. As in Ansible, a name resolves to its first match in the last list
 * that contains it, and a topic resolves to all handlers that listen to it.
 */
export function handlersOf(lists: readonly HandlerList[], { isOpen = false } = {}): Handlers {
  const named = new Map<string, string>();
  const listening = new Map<string, string[]>();
  const included = new Map<string, { names: Map<string, string>; ids: readonly string[] }>();
  const waiting = new Set<string>();
  const registers = new Map<string, Span>();
  const order: string[] = [];
  const late: LateHandler[] = [];
  for (const { steps, prefix, role, dir, isIncluded = false } of lists) {
    const inList = new Map<string, string>();
    for (const [i, step] of steps.entries()) {
      const id = `${prefix}${i}`;
      order.push(id);
      collectRegisters(registers)(step);
      const name = literalText(step.values.name);
      if (name !== undefined && !inList.has(name)) {
        inList.set(name, id);
        if (role !== undefined) inList.set(`${role} : ${name}`, id);
      } else if (step.values.name && name === undefined) late.push({ id, name: step.values.name });
      const topics = 'listen' in step.values ? (step.values.listen ?? []) : [];
      for (const { value: topic } of topics) listening.set(topic, [...(listening.get(topic) ?? []), id]);
    }
    // Until an included role is reached, an existing handler of the same name takes precedence.
    for (const [name, id] of inList) if (!isIncluded || !named.has(name)) named.set(name, id);
    if (!isIncluded || dir === undefined) continue;
    const ids = steps.map((_, i) => `${prefix}${i}`);
    included.set(dir, { names: inList, ids });
    for (const id of ids) waiting.add(id);
  }
  return new Handlers({ order, late, named, listening, included, waiting, registers, notified: new Set(), isOpen });
}
