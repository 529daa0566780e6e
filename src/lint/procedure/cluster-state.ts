import type { Role } from '../../etcd/model/cluster.ts';
import type { TaskOccurrence } from '../../language/analysis/occurrences/task-occurrence.ts';
import { mayBeSame, type Node } from './nodes.ts';
import { isChange, nodesOf, type Procedure, type ProcedureStep } from './steps.ts';

/** The state that lint tracks for each node. */
export interface NodeState {
  readonly membership: Role | 'none';
  /**
   * The state of the etcd service. `starting` and `stopping` mean that no task has yet waited for the requested change.
   */
  readonly service: 'running' | 'starting' | 'stopping' | 'stopped';
  /** True once the playbook itself has stopped etcd on the node. */
  readonly isTakenDown: boolean;
  /** Whether the node is in the BCM overlay for voters, and in the one for learners. */
  readonly voters: boolean;
  readonly learners: boolean;
  /**
   * The state of the data directory. `obsolete` data belongs to a removed member, and `lost` data was wiped while the
   * node was a member.
   */
  readonly data: 'own' | 'empty' | 'obsolete' | 'lost';
  readonly isSynced: boolean;
  readonly isCopyCurrent: boolean;
}

/** The state that lint tracks for the cluster as a whole. */
interface SharedState {
  readonly snapshot: 'none' | 'fresh' | 'stale';
  readonly voterCount: number;
  readonly leader: Node;
}

/** A value and the task that set it. Without a task, it is the presumed initial state. */
export interface Fact<T> {
  readonly value: T;
  readonly by?: TaskOccurrence;
}

/**
 * Stores the known facts about a node or the cluster by name. A missing fact is unknown, and never causes a finding.
 */
class Facts<State> {
  #facts: { [Name in keyof State]?: Fact<State[Name]> | undefined } = {};

  /** Returns a fact's latest value, even if a condition may have skipped the task that set it. */
  last<Name extends keyof State>(name: Name): Fact<State[Name]> | undefined {
    return this.#facts[name];
  }

  /**
   * Returns a fact only if it is certain to hold whenever the task `at` runs, judging by the text of the tasks'
   * conditions.
   */
  at<Name extends keyof State>(name: Name, at: TaskOccurrence): Fact<State[Name]> | undefined {
    const fact = this.#facts[name];
    return !fact?.by || fact.by.conditions.isSubsetOf(at.conditions) ? fact : undefined;
  }

  set<Name extends keyof State>(name: Name, value: State[Name] | undefined, by?: TaskOccurrence): void {
    const known = by && this.at(name, by);
    if (known?.by && known.value === value) return;
    this.#facts[name] = value === undefined ? undefined : { value, ...(by && { by }) };
  }
}

/** True if a looped task targets different nodes in different iterations. */
function isRepeatedForOthers([first, ...others]: readonly ProcedureStep[]): boolean {
  const named = first ? nodesOf(first) : [];
  return others.some(step => step.at !== first?.at && nodesOf(step).some(node => !named.includes(node)));
}

/** The simulated state of the cluster between two steps of a playbook. */
export class ClusterState {
  readonly steps: readonly ProcedureStep[];
  readonly nodes: readonly Node[];
  /** False if other tasks may run before or after these steps. */
  readonly isComplete: boolean;
  readonly shared = new Facts<SharedState>();
  /** False once a task with unknown effects has run, or if failures are handled: nothing is certain then. */
  isCertain: boolean;
  readonly #facts = new Map<Node, Facts<NodeState>>();
  /**
   * The IDs of looped tasks. Only two iterations are simulated, so these tasks may also affect nodes that they do not
   * name.
   */
  readonly #looped: ReadonlySet<string>;
  readonly #namedInLoops: ReadonlySet<Node>;

  constructor({ steps, nodes }: Procedure, { isComplete, isCertain }: { isComplete: boolean; isCertain: boolean }) {
    this.steps = steps;
    this.nodes = nodes;
    this.isComplete = isComplete;
    this.isCertain = isCertain;
    const byTask = Map.groupBy(steps, ({ at }) => at.task.id);
    const loops = [...byTask].filter(([, same]) => isRepeatedForOthers(same));
    this.#looped = new Set(loops.map(([id]) => id));
    this.#namedInLoops = new Set(loops.flatMap(([, same]) => same.flatMap(nodesOf)));
    if (isComplete) this.shared.set('snapshot', 'none');
  }

  of(node: Node): Facts<NodeState> {
    return this.#facts.getOrInsertComputed(node, () => new Facts<NodeState>());
  }

  /** Returns the value that a node's fact has whenever the step runs, or undefined if it is unknown. */
  get<Name extends keyof NodeState>(node: Node, name: Name, { at }: ProcedureStep): NodeState[Name] | undefined {
    return this.of(node).at(name, at)?.value;
  }

  /** Records a step's effect on a node. Conflicting facts about nodes that may be the same one become unknown. */
  set<Name extends keyof NodeState>(
    node: Node,
    name: Name,
    value: NodeState[Name] | undefined,
    { at }: ProcedureStep,
  ): void {
    for (const other of this.nodes) {
      const mayBeMeant = mayBeSame(node, other) || (this.isLooped(at) && !this.#namedInLoops.has(other));
      if (other === node) this.of(node).set(name, value, at);
      else if (mayBeMeant && this.of(other).last(name)?.value !== value) this.of(other).set(name, undefined);
    }
  }

  forget(...names: readonly (keyof NodeState)[]): void {
    for (const facts of this.#facts.values()) for (const name of names) facts.set(name, undefined);
  }

  isLooped({ task }: TaskOccurrence): boolean {
    return this.#looped.has(task.id);
  }

  /** True if further iterations of a loop may add members that no step names. */
  mayBeAddedInLoop(node: Node): boolean {
    return (
      !this.#namedInLoops.has(node) && this.steps.some(step => isChange(step, 'add-learner') && this.isLooped(step.at))
    );
  }

  isDown(node: Node, step: ProcedureStep): boolean {
    const service = this.get(node, 'service', step);
    return service === 'stopped' || service === 'stopping';
  }

  /** Whether an overlay gives the node the etcd role. */
  hasRole(node: Node, step: ProcedureStep): boolean | undefined {
    const overlays = [this.get(node, 'voters', step), this.get(node, 'learners', step)];
    if (overlays.includes(true)) return true;
    return overlays.includes(undefined) ? undefined : false;
  }

  after(step: ProcedureStep): readonly ProcedureStep[] {
    return this.steps.slice(this.steps.indexOf(step) + 1);
  }

  before(step: ProcedureStep): readonly ProcedureStep[] {
    return this.steps.slice(0, this.steps.indexOf(step));
  }
}
