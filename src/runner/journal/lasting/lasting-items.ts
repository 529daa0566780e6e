// An item of a loop can be anything, such as an account with its password. Events name it by its label, which without
// `loop_control.label` is the whole item. In the part of the journal that lasts, such an item has its key or its position.

import { isShippedStep, type StampedEvent } from '../../../core/event.ts';
import { isRecord } from '../../../core/value.ts';
import { LiteralItems, type Origin } from './literal-items.ts';

/** A task or an include with a loop, on one host. */
export interface LoopOnHost {
  readonly task: string;
  readonly host: string;
}

/** The fields by which an event, or a part of it, says where in the playbook and its loops it belongs. */
interface Place {
  readonly task?: string;
  readonly step?: string;
  readonly host?: string;
  readonly hosts?: readonly string[];
  readonly name?: string;
  readonly within: readonly string[];
  readonly item?: string;
}

type Renaming = readonly [label: string, name: string];

interface LoopNames {
  /** The name that each label had when it was first seen. */
  readonly common: Map<string, string>;
  /** The names that differ on a host, because its list is another one. */
  readonly byHost: Map<string, ReadonlyMap<string, string>>;
}

const isPlace = (value: object): value is Place => 'within' in value && Array.isArray(value.within);

export class LastingItems {
  readonly #literal: LiteralItems;
  /** The loops, by their positions in the playbook. */
  readonly #loops = new Map<string, LoopNames>();
  /** The labels, and the names of tasks, that a message about the whole run must not quote. */
  readonly #labels = new Map<string, string>();
  readonly #taskNames = new Map<string, string>();

  /** The items of `earlier` events are numbered in the order in which they appear there. */
  constructor(origin: Origin, earlier: readonly StampedEvent[] = []) {
    this.#literal = new LiteralItems(origin);
    for (const event of earlier) {
      const place = 'where' in event ? event.where : event;
      if (isPlace(place)) this.#renamed(place, 'phase' in place && isShippedStep(place));
    }
  }

  /** Takes the items of a loop that begins. `names` has the position of each label, or the label itself if it may last. */
  add({ task, host }: LoopOnHost, names: ReadonlyMap<string, string>): void {
    const { common, byHost } = this.#loopAt(task);
    const differing = new Map<string, string>();
    for (const [label, proposed] of names) {
      if (common.get(label) === proposed) continue;
      const name = proposed === label ? label : this.#nameOf(label, proposed);
      if (common.getOrInsert(label, name) !== name) differing.set(label, name);
    }
    byHost.set(host, differing);
  }

  /** Renames the items in the fields of an event, also where a name or a message quotes them. */
  renamedIn(fields: object): object {
    const place = 'where' in fields && isRecord(fields.where) ? fields.where : fields;
    if (!isPlace(place)) return this.#copy(fields, this.#labels, this.#taskNames) as object;
    const { renamings, name = '' } = this.#renamed(place);
    if (renamings.length === 0) return fields;
    const own: Renaming[] = place.name === undefined || place.name === name ? [] : [[place.name, name]];
    return this.#copy(fields, renamings, own) as object;
  }

  #copy(value: unknown, labels: Iterable<Renaming>, taskNames: Iterable<Renaming>): unknown {
    if (typeof value === 'string') return withoutQuotations(value, labels, taskNames);
    if (Array.isArray(value)) return value.map(item => this.#copy(item, labels, taskNames));
    if (!isRecord(value)) return value;
    const fields = Object.entries(value).map(([key, field]) => [key, this.#copy(field, labels, taskNames)]);
    if (!isPlace(value)) return Object.fromEntries(fields);
    const { renamings: _, ...renamed } = this.#renamed(value);
    return { ...Object.fromEntries(fields), ...renamed };
  }

  /** Returns the fields of a place with their lasting names. With `isShipped`, a new label of its own loop stays. */
  #renamed(place: Place, isShipped = false) {
    const { task, step, hosts, host = hosts?.[0] ?? '', within, item } = place;
    const position = task ?? step ?? '';
    const labels = item === undefined ? within : [...within, item];
    const loops = labels.length > 0 ? this.#loopsAround(position) : [];
    const names = labels.map((label, depth) => {
      const { common, byHost } = loops[depth] ?? this.#loopAt(position);
      const nameOf = (key: string): string =>
        byHost.get(host)?.get(key) ??
        common.getOrInsertComputed(key, () => (isShipped ? key : this.#nameOf(key, `#${common.size + 1}`)));
      // A job in the background has its ID as its label, after that of its item.
      const job = label.lastIndexOf(`${position}@`);
      if (job === 0) return label;
      return job < 0 ? nameOf(label) : `${nameOf(label.slice(0, job - ', '.length))}, ${label.slice(job)}`;
    });
    const renamings = labels.map((label, at): Renaming => [label, names[at] ?? '']).filter(([a, b]) => a !== b);
    // A planned step that no guard has judged stands for all items of its loop.
    const own = 'unjudged' in place ? (this.#loops.get(position)?.common ?? []) : [];
    return {
      renamings,
      within: names.slice(0, within.length),
      ...(item !== undefined && { item: names.at(-1) }),
      ...(place.name !== undefined && { name: this.#taskName(place.name, [...renamings, ...own]) }),
    };
  }

  #nameOf(label: string, position: string): string {
    const name = this.#literal.nameOf(label) ?? position;
    if (name !== label) this.#labels.set(label, name);
    return name;
  }

  #taskName(rendered: string, renamings: readonly Renaming[]): string {
    const name = renamings.reduce((text, renaming) => replacing(text, renaming, WORD), rendered);
    if (name === rendered || this.#literal.isInPlaybook(rendered)) return rendered;
    this.#taskNames.set(rendered, name);
    return name;
  }

  #loopAt(position: string): LoopNames {
    return this.#loops.getOrInsertComputed(position, () => ({ common: new Map(), byHost: new Map() }));
  }

  /** Returns the loops of the includes around a step, outermost first, and then its own. */
  #loopsAround(position: string): readonly LoopNames[] {
    const parts = position.split('.');
    return parts.flatMap((_, depth) => this.#loops.get(parts.slice(0, depth + 1).join('.')) ?? []);
  }
}

type Surroundings = readonly [before: string, after: string];

const WORD: Surroundings = [String.raw`(?<![\w#])`, String.raw`(?!\w)`];
/** Messages list the items after the name of a task, as in `Copy (a, b)` or `“Copy, a, b”`. */
const LISTED: Surroundings = [String.raw`(?<=\(|, )`, '(?=[),”])'];

function replacing(text: string, [from, to]: Renaming, [before, after]: Surroundings): string {
  if (from === '' || from === to || !text.includes(from)) return text;
  return text.replaceAll(new RegExp(before + RegExp.escape(from) + after, 'g'), () => to);
}

function withoutQuotations(text: string, labels: Iterable<Renaming>, taskNames: Iterable<Renaming>): string {
  // A single word is the name of a host, a status or an ID, even if an item looks the same.
  if (!text.includes(' ')) return text;
  let result = text;
  for (const renaming of taskNames) result = replacing(result, renaming, WORD);
  for (const renaming of labels) result = replacing(result, renaming, LISTED);
  return result;
}
