// Which playbooks run on which practice clusters. `.ci/run` runs most playbooks once, so that every profile of cmsh, version of
// etcd and release of BCM occurs. `npm run e2e:full` has every two values of all five meet, `npm run e2e:every` all
// combinations there are. Playbooks of one combination share a lab.
import process from 'node:process';
import { beforeAll, test } from 'vitest';
import type { Site } from '../../../src/lab/site/traits.ts';
import { describeOnLab, full, succeeded, withLab } from '../../support/lab.ts';
import { type Combination, every, pairwise } from '../../support/pairwise.ts';
import { play, type Scenario } from './scenario.ts';
import { type MemberCount, scenarios } from './scenarios.ts';

const FACTORS = {
  playbook: Object.keys(scenarios),
  members: [1, 3, 5],
  profile: ['strict', 'lax', 'silent'],
  etcd: ['3.4', '3.5'],
  bcm: ['9', '11'],
} as const;

/**
 * `extend-to-three` and `restore-cluster` have files of their own; `restore-member` runs `backup-member` first, and the advice of status
 * leads to `start-member` and `renew-certificate`. `cancel-add` and `replace-online-member` consist of steps that the others run.
 */
const ONCE: readonly Combination<typeof FACTORS>[] = [
  ...['preflight', 'snapshot', 'verify', 'remove-member', 'restore-member'].map(
    playbook => ({ playbook, members: 3, profile: 'strict', etcd: '3.5', bcm: '9' }) as const,
  ),
  ...['defragment', 'move-leader', 'replace-failed-member'].map(
    playbook => ({ playbook, members: 3, profile: 'lax', etcd: '3.4', bcm: '9' }) as const,
  ),
  ...['migrate-member'].map(playbook => ({ playbook, members: 3, profile: 'silent', etcd: '3.5', bcm: '11' }) as const),
  ...['add-member'].map(playbook => ({ playbook, members: 1, profile: 'silent', etcd: '3.4', bcm: '11' }) as const),
];

/**
 * Each kind of lab is another site. The scenarios begin with node001 as an ordinary member and expect no refusal, so the traits that are
 * not here have e2e/sites and e2e/full/sites.
 */
const SITES: Readonly<Record<string, Site>> = {
  'strict 9': ['cluster-name', 'member-names', 'settings-file', 'rhel7'],
  'lax 9': ['peer-certificate', 'https-proxy', 'noisy-login'],
  'silent 9': ['settings-file', 'late-installer', 'cmsh-forms'],
  'strict 11': ['member-names', 'https-proxy', 'rhel7'],
  'lax 11': ['late-installer', 'noisy-login'],
  'silent 11': ['cluster-name', 'member-names', 'peer-certificate', 'cmsh-forms'],
};

/** A lab to itself, and what runs on it one after the other. */
interface LabPlan {
  readonly members: MemberCount;
  readonly profile: string;
  readonly etcd: string;
  readonly bcm: string;
  /** Among those of the same kind, from 1. */
  readonly number: number;
  readonly chain: { readonly playbook: string; readonly scenario: Scenario }[];
}

/** About how long a lab, its checkpoint, and each restoring of that take, in seconds. */
const LAB_SECONDS = 12;
const RESTORE_SECONDS = 5;

/** Where one combination has more to do than this, in seconds, it gets another lab: so that the lanes come out even. */
const MOST_SECONDS = 300;

/** As many files as run at the same time; each takes the labs of one lane. */
const LANES = 3;

/** Makes the suites of a lane, counted from 0. */
export function playLane(lane: number): void {
  for (const plan of dealOut(labsFor(combinations()), LANES)[lane] ?? []) suiteOn(plan);
}

function combinations(): readonly Combination<typeof FACTORS>[] {
  if (process.env.QUORATE_E2E === 'every') return every(FACTORS);
  return full ? pairwise(FACTORS) : ONCE;
}

function suiteOn({ members, profile, etcd, bcm, number, chain }: LabPlan): void {
  const site = SITES[`${profile} ${bcm}`] ?? [];
  describeOnLab(`${members} members, etcd ${etcd}, BCM ${bcm}, cmsh ${profile}, ${site.join(', ')}`, () => {
    const lab = withLab(
      `e2e-${members}-${profile}-${etcd.replace('.', '')}-${bcm}-${number}`,
      ...['--nodes', `${members === 1 ? 3 : members === 3 ? 5 : 6}`, '--members', `${members}`],
      ...['--profile', profile, '--etcd', etcd, '--bcm', bcm, '--site', site.join()],
    );
    beforeAll(async () => {
      succeeded(await lab.lab('checkpoint', 'base'));
    });
    let asAtFirst = true;
    for (const { playbook, scenario } of chain)
      test(playbook, async () => {
        if (!asAtFirst) succeeded(await lab.lab('restore', 'base'));
        asAtFirst = false;
        await play(lab, playbook, scenario);
        asAtFirst = scenario.end !== 'changes';
      });
  });
}

function labsFor(combinations: readonly Combination<typeof FACTORS>[]): readonly LabPlan[] {
  const kinds = Map.groupBy(combinations, ({ members, profile, etcd, bcm }) => `${members} ${profile} ${etcd} ${bcm}`);
  return [...kinds.values()].flatMap(ofOneKind => {
    const labs: LabPlan[] = [];
    for (const { playbook, members, profile, etcd, bcm } of ofOneKind) {
      const scenario = scenarios[playbook]?.(members, etcd);
      if (scenario === undefined) continue;
      const step = { playbook, scenario };
      const last = labs.at(-1);
      if (last === undefined || secondsOf([last]) + scenario.seconds > MOST_SECONDS)
        labs.push({ members, profile, etcd, bcm, number: labs.length + 1, chain: [step] });
      else last.chain.push(step);
    }
    return labs;
  });
}

/** The longest first, each to the lane that has least to do by then: the same labs are always dealt out the same way. */
function dealOut(labs: readonly LabPlan[], lanes: number): readonly (readonly LabPlan[])[] {
  const dealt = Array.from({ length: lanes }, (): LabPlan[] => []);
  for (const lab of labs.toSorted((a, b) => secondsOf([b]) - secondsOf([a])))
    dealt.reduce((least, one) => (secondsOf(one) < secondsOf(least) ? one : least)).push(lab);
  return dealt;
}

function secondsOf(labs: readonly LabPlan[]): number {
  const each = labs.map(({ chain }) =>
    chain.reduce((sum, { scenario }) => sum + RESTORE_SECONDS + scenario.seconds, LAB_SECONDS),
  );
  return each.reduce((sum, one) => sum + one, 0);
}
