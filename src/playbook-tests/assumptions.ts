// What a test has taken on trust. A pass shows these assumptions, and `--strict` fails for the doubtful ones.
import { matchesStars } from '../core/ansible/wildcards.ts';
import type { Problem } from './problem.ts';

/** The kinds of assumptions, in the order in which they are shown. `--strict` fails for those that are doubtful. */
const KINDS = {
  answered: { label: 'answered', isDoubtful: false },
  service: { label: 'assumed to start', isDoubtful: false },
  unmodelled: { label: 'not modelled', isDoubtful: true },
  unloaded: { label: 'without effect', isDoubtful: true },
  'stays-stopped': { label: 'assumed to stay stopped', isDoubtful: true },
  'no-hosts': { label: 'ran on no host', isDoubtful: true },
  unused: { label: 'never asked for', isDoubtful: true },
} as const;

export interface Assumption {
  readonly kind: keyof typeof KINDS;
  /** The name by which `accept` refers to it. */
  readonly name: string;
  /** The subject of the assumption, such as "the module uri". */
  readonly text: string;
}

export function withoutRepeats(assumptions: readonly Assumption[]): readonly Assumption[] {
  return [...new Map(assumptions.map(one => [`${one.kind} ${one.text}`, one])).values()];
}

/** Returns one line for each kind, which names at most `most` assumptions. */
export function assumptionLines(
  assumptions: readonly Assumption[],
  most = Number.POSITIVE_INFINITY,
): readonly string[] {
  return Object.entries(KINDS).flatMap(([kind, { label }]) => {
    const texts = assumptions.filter(one => one.kind === kind).map(({ text }) => text);
    const rest = texts.length > most ? ` and ${texts.length - most} more` : '';
    return texts.length === 0 ? [] : [`${label}: ${texts.slice(0, most).join(', ')}${rest}`];
  });
}

/** Returns the problem that `--strict` has with these assumptions, unless the test accepts all doubtful ones. */
export function checkStrictly(
  assumptions: readonly Assumption[],
  accepted: readonly string[] = [],
): readonly Problem[] {
  const open = assumptions.filter(
    ({ kind, name }) => KINDS[kind].isDoubtful && !accepted.some(one => matchesStars(one, name)),
  );
  if (open.length === 0) return [];
  const names = [...new Set([...accepted, ...open.map(({ name }) => name)])].map(name => JSON.stringify(name));
  return [
    {
      message: ['with --strict, the test must not rest on these assumptions:', ...assumptionLines(open)].join('\n'),
      hint: `correct the playbook or the test, or accept them with this line in the test:\naccept: [${names.join(', ')}]`,
    },
  ];
}
