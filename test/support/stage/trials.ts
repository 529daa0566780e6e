// Faults strike a stage, and the advice of `quorate status` is followed with the real playbooks.
import { expect } from 'vitest';
import { Refused, serves, until, untilServing } from '../../../src/stage/by-hand.ts';
import { nodesUpTo } from '../../../src/stage/stage.ts';
import type { Fault } from '../../faults/on-any-stage.ts';
import { type HealResult, heal } from './heal.ts';
import { memberNodes } from './members.ts';
import type { Stage } from './stage.ts';

export interface Strike<On extends Stage> {
  readonly fault: Fault<On>;
  readonly node: string;
}

/** A fault that etcd refuses, because of the one before it, does not happen. */
export async function strikeIfPossible<On extends Stage>(stage: On, { fault, node }: Strike<On>): Promise<void> {
  try {
    await fault.strike(stage, node);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
  }
}

export function healAfter<On extends Stage>(stage: On, strikes: readonly Strike<On>[]): Promise<HealResult> {
  return heal(
    stage,
    strikes.flatMap(({ fault, node }) => fault.repair?.(stage, node) ?? []),
  );
}

/** Judges by plain etcdctl that all members are voters and serve, and that the platform runs exactly these. Returns their nodes. */
export async function expectHealth(stage: Stage, story: string): Promise<readonly string[]> {
  const configured = await stage.configured();
  let asked = '';
  await until(stage, `a member serves, after ${story}`, async () => {
    const answers = await Promise.all(configured.members.map(node => serves(stage, node)));
    asked = configured.members.find((_, i) => answers[i]) ?? '';
    return asked !== '';
  });
  const members = await memberNodes(stage, asked);
  expect(
    members.filter(node => !/^node\d+$/.test(node)),
    story,
  ).toEqual([]);
  await untilServing(stage, members);
  // The folders of `local` never boot, so it does not matter which of them are enabled.
  if (stage.platform !== 'local') expect(configured, story).toEqual({ members, learners: [] });
  expect((await stage.etcdctl(asked, ['put', 'healed', 'yes'])).stderr, story).toBe('');
  return members;
}

/** The only fault strikes node002 while a client writes. The advice must be the known one, and lead back to as many voters with all writes. */
export async function healsAlone<On extends Stage>(stage: On, fault: Fault<On>): Promise<void> {
  const [, node = ''] = nodesUpTo(2);
  await stage.startWriting();
  await fault.strike(stage, node);
  await stage.settle();
  await until(stage, 'status notices the fault', async () =>
    (await stage.status()).causes.some(({ kind }) => !stage.noise.includes(kind)),
  );
  const { steps, reasons } = await healAfter(stage, [{ fault, node }]);
  await fault.recovery?.(stage, node);
  const story = [...steps, ...reasons].join('\n');
  expect(story).toMatch(fault.advice);
  expect(await expectHealth(stage, story), story).toHaveLength(stage.members.length);
  const { lost, hashesEqual } = await stage.checkWrites();
  expect({ lost: fault.loses ? 0 : lost, hashesEqual }, story).toEqual({ lost: 0, hashesEqual: true });
}
