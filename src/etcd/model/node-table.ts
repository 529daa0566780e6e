// The states in which a node can be, and the steps that lead from each to a voter or to a free node. The preconditions
// of the membership playbooks, their steps, their goals and `status` all read this table.

/** Everything that decides what a node is to its cluster. */
export interface NodeFacts {
  /**
   * The reason why the platform runs etcd there: under BCM, the members' overlay, the learners' overlay, the trial
   * overlay of `set-options`, or another source, such as the device or its category. Elsewhere, an enabled unit or a
   * manifest counts as `members`.
   */
  readonly role: 'members' | 'learners' | 'trial' | 'other' | 'none' | 'unknown';
  /**
   * `differ` if a running member lacks the limits or timeouts of the other voters. Otherwise what etcd would do if it
   * started without data, which its option `--initial-cluster-state` decides.
   */
  readonly options: 'joins' | 'founds' | 'differ' | 'unknown';
  /** The node's entry in etcd's member list. An added member has never started. */
  readonly entry: 'none' | 'added-learner' | 'added-voter' | 'learner' | 'voter' | 'unknown';
  /**
   * How the entry of an added member compares with the node's own peer URL. It is `wrong` with another port or scheme,
   * and an `alias` if it only reaches the node by another name or network.
   */
  readonly peerUrl: 'fits' | 'alias' | 'wrong';
  /** The owner of the node's data: its own member, a member that was removed, or another cluster. */
  readonly data: 'none' | 'own' | 'removed' | 'foreign' | 'unknown';
  readonly process: 'runs' | 'stopped' | 'unknown';
}

export type NodeStep =
  /** Prepares the cluster for the loss of the member: takes a snapshot, and moves the leadership away. */
  | 'hand-over'
  /** Takes the role away, and stops etcd. */
  | 'stop'
  | 'remove-entry'
  /** Saves old data that exist nowhere else, if the node leaves or the platform could delete them. */
  | 'save-data'
  | 'set-data-aside'
  /** Adds a learner to the member list. */
  | 'add'
  /** Starts etcd without data, with the members' options and the state `existing`. */
  | 'join'
  /** Starts etcd with the data that it has. */
  | 'start'
  /** Gives the node the lasting role of the members, and with it their options. */
  | 'give-role'
  /** Restarts a voter with the members' options, which is left to the playbook of this name. */
  | 'set-options'
  | 'promote';

export interface NodeRow {
  readonly name: string;
  /** The values that each fact may have. A fact that is left out may have any. */
  readonly when: { readonly [Fact in keyof NodeFacts]?: readonly NodeFacts[Fact][] };
  /** Describes the state, after the name of the node. */
  readonly text: string;
  /** If a slip leads to this state: what the vendor's article does at that point. */
  readonly article?: string;
  readonly toVoter: readonly NodeStep[];
  /** For a voter that must join empty: the steps if there is no quorum without it, so that it cannot be removed. */
  readonly withoutQuorum?: readonly NodeStep[];
  readonly toFree: readonly NodeStep[];
}

export const ENTER = ['add', 'join', 'give-role', 'promote'] as const;
const ADD = ['save-data', 'set-data-aside', ...ENTER] as const;
export const LEAVE = ['hand-over', 'stop', 'remove-entry', 'set-data-aside'] as const;
/** A node that has data, but no member that serves, may have writes that the cluster lacks. */
export const LEAVE_WITH_OLD_DATA = ['hand-over', 'stop', 'remove-entry', 'save-data', 'set-data-aside'] as const;

const NOT_A_MEMBER = { toVoter: ['stop', ...ADD], toFree: ['stop', 'save-data', 'set-data-aside'] } as const;
const BEGIN_AGAIN = { toVoter: ['stop', 'remove-entry', ...ADD], toFree: LEAVE } as const;
const JOIN_AGAIN = { ...BEGIN_AGAIN, withoutQuorum: ['stop', 'save-data', 'set-data-aside', 'join'] } as const;
const GIVE_ROLE = { toVoter: ['give-role'], toFree: LEAVE } as const;

const ADDED = ['added-learner', 'added-voter'] as const;
const NOT_RUNNING = ['stopped', 'unknown'] as const;
const OLD_DATA = ['removed', 'foreign'] as const;

const UNKNOWN = {
  name: 'unknown',
  when: {},
  text: 'is in a state that could not be read',
  toVoter: [],
  toFree: [],
} as const;

/** The first row that fits applies. */
export const NODE_TABLE = [
  {
    name: 'free with old data',
    when: { entry: ['none'], role: ['none'], process: NOT_RUNNING, data: OLD_DATA },
    text: 'is not a member, and has old data',
    toVoter: ADD,
    toFree: ['save-data', 'set-data-aside'],
  },
  {
    name: 'free',
    when: { entry: ['none'], role: ['none'], process: NOT_RUNNING },
    text: 'is not a member',
    toVoter: ADD,
    toFree: [],
  },
  {
    name: 'half removed',
    when: { entry: ['none'], data: ['removed'] },
    text: 'is not a member any more, but etcd is still started there',
    article: 'section 5.1 takes the node out of the overlay',
    ...NOT_A_MEMBER,
  },
  {
    name: 'founded its own cluster',
    when: { entry: ['none'], data: ['foreign'] },
    text: 'was started without `member add`, or is left from before a restore: it has the data of another cluster',
    article: 'section 6.2 adds the member before the node gets its role',
    ...NOT_A_MEMBER,
  },
  {
    name: 'not added',
    when: { entry: ['none'] },
    text: 'is set up to run etcd, but has not been added as a member',
    article: 'section 6.2 adds the member before the node gets its role',
    ...NOT_A_MEMBER,
  },
  {
    name: 'added with a wrong URL',
    when: { entry: ADDED, peerUrl: ['wrong'] },
    text: 'was added with a peer URL that its etcd does not have',
    article: "section 6.2 gives the node's own address, with the port for peers",
    ...BEGIN_AGAIN,
  },
  {
    name: 'started as new',
    when: { entry: ADDED, data: OLD_DATA, options: ['founds'] },
    text: 'was started with the state `new`',
    article: 'section 6.3 sets `existing`',
    ...JOIN_AGAIN,
  },
  {
    name: 'added on old data',
    when: { entry: ADDED, data: OLD_DATA },
    text: 'was added, but still has the data of an earlier member or of another cluster',
    article: 'section 6.1 empties the data directory',
    ...JOIN_AGAIN,
  },
  {
    name: 'set to start as new',
    when: { entry: ADDED, role: ['members', 'trial', 'other'], options: ['founds'] },
    text: 'was added, but is set to start with the state `new`',
    article: 'section 6.3 sets `existing`',
    ...JOIN_AGAIN,
  },
  {
    name: 'added with another role',
    when: { entry: ADDED, role: ['other'] },
    text: "was added, but does not get its role from the learners' overlay",
    article: 'section 6.3 puts the node into that overlay',
    ...JOIN_AGAIN,
  },
  {
    name: 'added as a voter',
    when: { entry: ['added-voter'] },
    text: 'was added without `--learner`, and has not joined',
    article: 'section 6.2 adds a learner',
    ...BEGIN_AGAIN,
    withoutQuorum: ['join'],
  },
  {
    name: 'added under an alias',
    when: { entry: ['added-learner'], peerUrl: ['alias'] },
    text: 'was added under another of its names or addresses than its etcd is set up with, and has not joined',
    ...BEGIN_AGAIN,
  },
  {
    name: 'added as a learner',
    when: { entry: ['added-learner'] },
    text: 'was added as a learner, and has not joined',
    toVoter: ['join', 'give-role', 'promote'],
    toFree: LEAVE,
  },
  {
    name: 'without its role and its data',
    when: { entry: ['voter'], role: ['none'], data: ['none', ...OLD_DATA] },
    text: 'is a voter, but neither has its data nor is set up to run etcd',
    ...JOIN_AGAIN,
  },
  {
    name: 'without its data',
    when: { entry: ['learner', 'voter'], data: ['none', ...OLD_DATA] },
    text: 'is a member, but does not have its data',
    ...BEGIN_AGAIN,
  },
  {
    name: 'stopped learner',
    when: { entry: ['learner'], process: ['stopped'] },
    text: 'is a learner whose etcd is stopped',
    ...BEGIN_AGAIN,
  },
  {
    name: 'learner with other options',
    when: { entry: ['learner'], options: ['differ'] },
    text: 'is a learner, but lacks the limits or timeouts of the voters',
    ...BEGIN_AGAIN,
  },
  {
    name: 'learner',
    when: { entry: ['learner'] },
    text: 'is a learner',
    toVoter: ['give-role', 'promote'],
    toFree: LEAVE,
  },
  {
    name: 'stopped without a role',
    when: { entry: ['voter'], role: ['none'], process: ['stopped'] },
    text: 'is still a voter, but is no longer set up to run etcd',
    article: 'section 5.2 removes such a member, and section 7.2 brings it back',
    toVoter: ['start', 'give-role'],
    toFree: LEAVE,
  },
  {
    name: 'stopped in a temporary overlay',
    when: { entry: ['voter'], role: ['learners', 'trial'], process: ['stopped'] },
    text: "is a voter whose etcd is stopped, and does not get its role from the members' overlay",
    toVoter: ['start', 'give-role'],
    toFree: LEAVE,
  },
  {
    name: 'voter without a role',
    when: { entry: ['voter'], role: ['none'] },
    text: "is a voter, but is not set up to run etcd, so it won't start after a reboot",
    ...GIVE_ROLE,
  },
  {
    name: "voter in the learners' overlay",
    when: { entry: ['voter'], role: ['learners'] },
    text: "is a voter, but gets its role and options from the learners' overlay",
    article: 'section 6.3 clears the nodes of that overlay, and section 6.5 moves the new member out of it',
    ...GIVE_ROLE,
  },
  {
    name: 'voter in the trial overlay',
    when: { entry: ['voter'], role: ['trial'] },
    text: 'is a voter, but gets its role and options from the trial overlay of an unfinished set-options',
    ...GIVE_ROLE,
  },
  {
    name: 'stopped voter',
    when: { entry: ['voter'], process: ['stopped'] },
    text: 'is a voter whose etcd is stopped',
    toVoter: ['start'],
    toFree: LEAVE,
  },
  {
    name: 'voter with other options',
    when: { entry: ['voter'], options: ['differ'] },
    text: 'is a voter, but lacks the limits or timeouts of the others',
    toVoter: ['set-options'],
    toFree: LEAVE,
  },
  { name: 'voter', when: { entry: ['voter'] }, text: 'is a voter', toVoter: [], toFree: LEAVE },
  UNKNOWN,
] as const satisfies readonly NodeRow[];

export type NodeStateName = (typeof NODE_TABLE)[number]['name'];

export interface NamedNodeRow extends NodeRow {
  readonly name: NodeStateName;
}

export function rowOf(facts: NodeFacts): NamedNodeRow {
  const fits = ({ when }: NodeRow): boolean =>
    [
      when.role?.includes(facts.role),
      when.options?.includes(facts.options),
      when.entry?.includes(facts.entry),
      when.peerUrl?.includes(facts.peerUrl),
      when.data?.includes(facts.data),
      when.process?.includes(facts.process),
    ].every(isAmong => isAmong !== false);
  return NODE_TABLE.find(fits) ?? UNKNOWN;
}

/** Describes the state of a node in a sentence. The vendor's article is about BCM, so only there is it cited. */
export function describeNode(node: string, { text, article }: NodeRow, citesArticle: boolean): string {
  return citesArticle && article !== undefined
    ? `${node} ${text}; in BCM's article on etcd, ${article}`
    : `${node} ${text}`;
}
