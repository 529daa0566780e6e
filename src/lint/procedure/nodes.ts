import {
  expressionsIn,
  fillHoles,
  isHole,
  noStaticNames,
  staticValue,
} from '../../language/analysis/occurrences/static-values.ts';
import type { TaskOccurrence } from '../../language/analysis/occurrences/task-occurrence.ts';
import { isPlural } from '../hosts.ts';
import { compareMembers, describeMember, type Member, memberChangesOf } from '../task-effects.ts';

/** A node, or its member, as a playbook names it. Equal names give the same object. */
export interface Node extends Member {
  /** The node's name as shown in messages. */
  readonly label: string;
  /** True if the node's name consists solely of one of the play's inputs, such as `{{ node }}`. */
  readonly isInput: boolean;
}

/** A placeholder for the current host in a play with several hosts. */
const EACH_HOST = '\u{E000}inventory_hostname\u{E001}';

/** The host on which a task runs. */
export function hostOf(at: TaskOccurrence): string {
  return at.task.delegateTo ? String(staticValue(at.task.delegateTo, at.names)) : playHostOf(at);
}

function playHostOf({ play }: TaskOccurrence): string {
  const hosts = play && staticValue(play.hosts, noStaticNames);
  return typeof hosts === 'string' && !isPlural(hosts) ? hosts : EACH_HOST;
}

/**
 * The registry of the nodes that a procedure mentions. A peer URL resolves to a node's name if any task gives both
 * together.
 */
export class Nodes {
  readonly #nodes = new Map<string, Node>();
  readonly #pairs: readonly Member[];

  constructor(occurrences: readonly TaskOccurrence[]) {
    const members = occurrences.flatMap(at => memberChangesOf(at).map(({ member }) => member));
    this.#pairs = members.filter(({ name, peerUrl }) => name !== undefined && peerUrl !== undefined);
  }

  get all(): readonly Node[] {
    return [...this.#nodes.values()];
  }

  named(nameOrUrl: string, at: TaskOccurrence): Node {
    return this.member(nameOrUrl.includes('://') ? { peerUrl: nameOrUrl } : { name: nameOrUrl }, at);
  }

  member(given: Member, at: TaskOccurrence): Node {
    const pair = this.#pairs.find(({ name, peerUrl }) =>
      given.name ? name === given.name : peerUrl === given.peerUrl,
    );
    const written = given.name ?? pair?.name;
    const name = written === EACH_HOST ? playHostOf(at) : written;
    // Include the list in the key, because items of different loops share the same name.
    const list = isItem({ name }) && at.task.loop ? JSON.stringify(staticValue(at.task.loop.list, at.names)) : '';
    const key = (name ?? given.peerUrl ?? given.id ?? at.task.id) + list;
    const member = { name, peerUrl: pair?.peerUrl ?? given.peerUrl, id: given.id };
    return this.#nodes.getOrInsertComputed(key, () => ({
      ...member,
      label: describeMember(member),
      isInput: namesInput(name, at),
    }));
  }
}

/** True if two names may mean one node. Two inputs, such as `{{ old }}` and `{{ new }}`, are taken to differ. */
export function mayBeSame(one: Node, other: Node): boolean {
  return compareMembers(one, other) !== 'different' && !(one.isInput && other.isInput);
}

function namesInput(name: string | undefined, { play }: TaskOccurrence): boolean {
  if (name === undefined || !isHole(name)) return false;
  return play?.params.some(param => expressionsIn(name).includes(param.name)) ?? false;
}

/** True if the member is named by a loop item whose list is known only at run time. */
export const isItem = ({ name = '' }: Member): boolean => name.includes('#');

/** Returns the node's name for a suggested command, with a placeholder for the user to fill in if it is unknown. */
export function commandName({ name, isInput }: Node): string {
  if (name === undefined) return 'NODE';
  return fillHoles(name, expression => (isInput ? expression.toUpperCase() : 'NODE'));
}
