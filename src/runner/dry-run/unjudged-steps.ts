// Lists the changes that no guard judges among the planned ones, so that the question names all that a run does.
import { isDeepStrictEqual } from 'node:util';
import { isShippedStep, type Where } from '../../core/event.ts';
import { fileRisk, type PlannedChange } from '../../core/guard.ts';
import type { Change } from '../../core/module.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { plannedChange } from './planned-changes.ts';

/** A loop or a copy of a folder can have any number of changes. */
const MAX_CHANGES = 12;

/** One step for all hosts and items of a task. Its lists grow in place, because a play may have thousands of hosts. */
interface OpenStep {
  readonly index: number;
  readonly first: Where;
  readonly hosts: string[];
  readonly on: string[];
  readonly changes: Change[];
  readonly seen: Set<string>;
  readonly items: string[];
}

const keyOf = ({ task, within }: Where): string => JSON.stringify([task, within]);

export class UnjudgedSteps {
  readonly #steps: PlannedChange[];
  readonly #open = new Map<string, OpenStep>();

  /** `steps` is the list of all planned changes, to which this adds. */
  constructor(steps: PlannedChange[]) {
    this.#steps = steps;
  }

  /** Lets later executions begin new steps, so that the list keeps the order around a judged one. */
  close(): void {
    this.#open.clear();
  }

  /** Adds an execution to the step of its task, and returns the number of that step. */
  add(where: Where, changes: readonly Change[], onlyIf: string | undefined): number {
    const step = this.#open.get(keyOf(where)) ?? this.#begin(where, onlyIf);
    const addOnce = (list: string[], kind: string, value: string): boolean =>
      !step.seen.has(`${kind} ${value}`) && step.seen.add(`${kind} ${value}`) && list.push(value) > 0;
    addOnce(step.hosts, 'host', where.host);
    addOnce(step.on, 'on', where.on);
    if (where.item !== undefined && addOnce(step.items, 'item', where.item)) this.#nameItems(step);
    // The name of a shipped step says what it does.
    for (const { what, before, after } of isShippedStep(where) ? [] : changes) {
      const change = withoutUndefined({ what, before, after });
      const isNew = step.changes.length < MAX_CHANGES && !step.changes.some(one => isDeepStrictEqual(one, change));
      if (isNew) step.changes.push(change);
    }
    return step.index + 1;
  }

  #begin(where: Where, onlyIf: string | undefined): OpenStep {
    const step: OpenStep = {
      index: this.#steps.length,
      first: where,
      hosts: [],
      on: [],
      changes: [],
      seen: new Set(),
      items: [],
    };
    const { hosts, on, changes } = step;
    const planned = plannedChange(where, { kind: 'safe', risk: fileRisk(where.on, []), reason: '' });
    this.#steps.push({
      ...planned,
      within: where.within,
      unjudged: { hosts, on, changes },
      ...withoutUndefined({ onlyIf }),
    });
    this.#open.set(keyOf(where), step);
    return step;
  }

  /** Turns "Start etcd on node001" into "Start etcd on node001, node002". */
  #nameItems({ index, first: { name, item = '' }, items }: OpenStep): void {
    const step = this.#steps[index];
    if (!step || items.length > MAX_CHANGES + 1 || item === '') return;
    const all = items.length > MAX_CHANGES ? `${items.slice(0, MAX_CHANGES).join(', ')} and more` : items.join(', ');
    this.#steps[index] = { ...step, name: name.replace(item, () => all) };
  }
}
