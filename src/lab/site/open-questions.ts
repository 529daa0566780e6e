// The questions about BCM that no public source settles. Each plausible answer but the stand-in's usual one is a trait
// of a site. docs/reference/open-questions.md shows this table, and the main commands are tested under each answer.
import type { ReleaseName } from '../releases.ts';

export interface OpenQuestion {
  readonly question: string;
  /** The releases of BCM for which the question is open. */
  readonly releases: readonly ReleaseName[];
  /** The stand-in's answer on a site that has none of the traits below. */
  readonly usual: string;
  /** The other answers, by the names of their traits. A site has at most one of them. */
  readonly answers: Readonly<Record<string, string>>;
}

const ALL = ['9', '10', '11'] as const;
/** The vendor's article answers some questions for BCM 9. */
const SINCE_10 = ['10', '11'] as const;

const table = [
  {
    question: 'What happens to the other members when a node loses the role?',
    releases: ALL,
    usual: 'they keep running',
    answers: {
      'removal-restarts-at-once': 'they restart together after 1 s',
      'removal-restarts': 'they restart together after 10 s',
      'removal-restarts-late': 'they restart together after 30 s',
    },
  },
  {
    question: 'What happens to the other members when a node gains the role?',
    releases: SINCE_10,
    usual: 'they restart together after 3 s',
    answers: {
      'addition-restarts-late': 'they restart together after 30 s',
      'addition-restarts-none': 'they keep running',
    },
  },
  {
    question: "What happens to a member that moves from the learners' overlay to that of the voters?",
    releases: SINCE_10,
    usual: 'it restarts after 1 s',
    answers: { 'move-restarts-late': 'it restarts after 30 s', 'move-restarts-none': 'it keeps running' },
  },
  {
    question: 'What happens to an etcd that was started by hand on a node without the role?',
    releases: ALL,
    usual: 'it keeps running, and is restarted when the node gains the role',
    answers: {
      'stops-unassigned-etcd': 'it is stopped after 30 s',
      'adopts-running-etcd': 'it keeps running, even when the node gains the role',
    },
  },
  {
    question: 'What happens to a member that CMDaemon has found dead, if somebody else starts it first?',
    releases: ALL,
    usual: 'it keeps running',
    answers: { 'restarts-revived-etcd': 'it is restarted all the same, 8 s after it was found dead' },
  },
  {
    question: 'Can etcd use a data directory that root has made?',
    releases: ALL,
    usual: 'yes, because it runs as root',
    answers: { 'etcd-user': 'no: it runs as the user etcd, who is given the directory only when a node is set up' },
  },
  {
    question: 'How does the unit pass `cm-etcd.conf` to etcd?',
    releases: SINCE_10,
    usual: 'as an environment file',
    answers: { 'start-script': 'it runs a script that reads the file, so only a running etcd shows its settings' },
  },
  {
    question: 'How does a FULL install end?',
    releases: ALL,
    usual: 'the node comes up',
    answers: { 'installer-fails': 'the first one on each node ends with the status `INSTALLER_FAILED`' },
  },
  {
    question: 'Does a node of the control plane get its API server back after a FULL install?',
    releases: SINCE_10,
    usual: 'no',
    answers: { 'rejoins-control-plane': 'yes, 60 s after it has come up' },
  },
  {
    question: "What updates the list of members in the API servers' manifests?",
    releases: ['10'],
    usual: 'only `cm-kubeadm-manage`',
    answers: { 'rewrites-manifests': 'CMDaemon does too, on all hosts at once, which restarts the API servers' },
  },
  {
    question: 'Is there an environment module `etcd/CLUSTER`?',
    releases: SINCE_10,
    usual: "yes, and it sets the endpoint of the host's member",
    answers: { 'no-module': 'no', 'module-without-endpoints': 'yes, but it sets no endpoint' },
  },
  {
    question: 'Does every kind of node have the submode `roles`?',
    releases: ALL,
    usual: 'yes',
    answers: { 'nodes-without-roles': 'no: the site has a lite node and a cloud node without it' },
  },
  {
    question: 'Which devices do `foreach -l ROLE` and `foreach -e OVERLAY` select?',
    releases: ALL,
    usual: 'all that have the role from any source, or to which the overlay applies',
    answers: {
      'foreach-own-roles': '`-l` selects only those that have the role on the device itself',
      'foreach-no-selection': 'none, because cmsh does not know these options',
    },
  },
  {
    question: 'Does `cmsh -q` stop at every error?',
    releases: ALL,
    usual: 'yes',
    answers: { 'cmsh-goes-on': 'no: it prints the error, runs the remaining commands, and ends with 0' },
  },
  {
    question: 'Does `list -d` cut long cells?',
    releases: ALL,
    usual: 'no',
    answers: { 'list-cuts-cells': "yes, at 20 characters, and the name of the nodes' category is longer" },
  },
  {
    question: "Does `removefrom` work on a role's options?",
    releases: ALL,
    usual: 'yes',
    answers: { 'no-removefrom-options': 'no, it is refused' },
  },
  {
    question: 'Does `events N` show the events from before that cmsh was started?',
    releases: ALL,
    usual: 'yes',
    answers: { 'no-past-events': 'no, only those of its own session' },
  },
] as const satisfies readonly OpenQuestion[];

type TraitsOf<Question> = Question extends OpenQuestion ? keyof Question['answers'] : never;

/** The trait of a site at which BCM does not give the usual answer. */
export type AnswerTrait = TraitsOf<(typeof table)[number]>;

export const openQuestions: readonly OpenQuestion[] = table;

/** Returns the question that a trait answers, if it answers one. */
export const questionOf = (trait: string): OpenQuestion | undefined =>
  openQuestions.find(({ answers }) => Object.hasOwn(answers, trait));

export const isAnswer = (word: string): word is AnswerTrait => questionOf(word) !== undefined;

export const allAnswers: readonly AnswerTrait[] = openQuestions
  .flatMap(({ answers }) => Object.keys(answers))
  .filter(isAnswer);

/** Returns the reason, if any, for which a site with this release of BCM cannot give all these answers. */
export function whyImpossible(traits: readonly string[], release: ReleaseName): string | undefined {
  for (const { answers, releases } of openQuestions) {
    const [first, second] = Object.keys(answers).filter(answer => traits.includes(answer));
    if (second !== undefined) return `${first} and ${second} answer the same question, so a site has only one of them`;
    if (first !== undefined && !releases.includes(release)) return `${first} needs BCM ${releases.join(' or ')}`;
  }
  return undefined;
}
