import { type Json, mapIn } from '../../core/value.ts';
import { hasHole } from '../../language/analysis/occurrences/static-values.ts';
import type { TaskOccurrence } from '../../language/analysis/occurrences/task-occurrence.ts';
import { withExpressions } from '../task-effects.ts';
import type { Action, Entry, OverlayEdit } from './action.ts';
import type { Nodes } from './nodes.ts';

/** Without this option, a new member tries to start its own cluster. */
export const JOIN_OPTION = '--initial-cluster-state=existing';

const entriesOf = ({ task, params }: TaskOccurrence): readonly Entry[] =>
  task.module.name === 'cmsh_overlay' && Array.isArray(params.overlays) ? params.overlays.map(mapIn) : [];

/** Returns the options that an overlay entry sets on its roles, joined into one string. */
export function optionsOf({ roles }: Entry): string {
  if (!Array.isArray(roles)) return String(roles ?? '');
  return roles
    .map(mapIn)
    .flatMap(role => [role.options ?? [], role.options_present ?? []].flat())
    .join(' ');
}

/**
 * Classifies a playbook's overlays as being for voters or for learners, by their names and by how the playbook uses
 * them.
 */
export class OverlayReader {
  readonly #entries: readonly Entry[];
  readonly #nodes: Nodes;
  readonly #usesEtcd: boolean;
  readonly #joins = new Map<string, boolean>();

  constructor(occurrences: readonly TaskOccurrence[], nodes: Nodes) {
    this.#entries = occurrences.flatMap(entriesOf);
    this.#nodes = nodes;
    this.#usesEtcd = occurrences.some(({ task }) => task.module.name.startsWith('etcd'));
  }

  /** Returns the actions of a `cmsh_overlay` task. It must be called for the tasks in execution order. */
  actionsOf(at: TaskOccurrence): readonly Action[] {
    const entries = entriesOf(at);
    if (entries.length === 0 || entries.some(({ name }) => name === undefined))
      return [{ kind: 'unknown', mayAffectEtcd: true }];
    const changing = entries.filter(entry => Object.keys(entry).length > 1);
    const edits = changing.flatMap(entry => this.#editOf(entry, at) ?? []);
    if (edits.length > 0) return [{ kind: 'commit', edits }];
    // An overlay with another name may have the etcd role too.
    return changing.length > 0 ? [{ kind: 'unknown', mayAffectEtcd: true }] : [];
  }

  #editOf(entry: Entry, at: TaskOccurrence): OverlayEdit | undefined {
    const name = String(entry.name);
    const purpose = this.#purposeOf(name);
    if (purpose === undefined) return undefined;
    const options = optionsOf(entry);
    if (options.includes(JOIN_OPTION) || hasHole(options)) this.#joins.set(name, true);
    else if (entry.clone_from !== undefined && !this.#joins.has(name)) this.#joins.set(name, false);
    const nodesIn = (list: Json | undefined) => [list ?? []].flat().map(node => this.#nodes.named(String(node), at));
    return {
      label: withExpressions(name),
      purpose,
      present: nodesIn(entry.nodes ?? entry.nodes_present),
      absent: nodesIn(entry.nodes_absent),
      isExact: entry.nodes !== undefined || entry.state === 'absent' || entry.priority === -1,
      joins: this.#joins.get(name),
      entry,
    };
  }

  #purposeOf(name: string): OverlayEdit['purpose'] | undefined {
    const own = this.#entries.filter(entry => entry.name === name);
    // The trial overlay of set-options is also a clone. Recognize it by name, because the cloning is not visible if a
    // single tasks file is linted.
    if (/learner|-new-options$/i.test(name)) return 'learners';
    const isClone = own.some(({ clone_from: source }) => typeof source === 'string' && this.#mayRunEtcd(source));
    if (isClone) return 'learners';
    if (!/etcd$/i.test(name) && own.some(entry => optionsOf(entry).includes(JOIN_OPTION))) return 'learners';
    return this.#mayRunEtcd(name) ? 'voters' : undefined;
  }

  #mayRunEtcd(name: string): boolean {
    return /etcd/i.test(name) || (hasHole(name) && this.#usesEtcd);
  }
}
