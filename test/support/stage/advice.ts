// Faults of the catalogue strike a practice cluster while a client writes, and the advice of `quorate status` is followed
// to its end.
import { expect, test } from 'vitest';
import { catalogue } from '../../faults/catalogue.ts';
import { type LabFault, SITES, type Site } from '../../faults/fault.ts';
import { withCheckpoint } from '../chain.ts';
import { describeOnLab } from '../lab.ts';
import { heal } from './heal.ts';
import { type LabStage, labStage } from './lab-stage.ts';
import { expectHealth } from './trials.ts';

const NODE = 'node002';
const PATIENCE = { timeout: 120_000, interval: 2000 };

/** Makes a suite with a test for each of these faults. QUORATE_FAULTS, a regular expression, chooses others. */
export function describeAdvice(site: Site, usual: readonly string[]): void {
  const pattern = process.env.QUORATE_FAULTS;
  const hasAdvice = (fault: LabFault): boolean => fault.site === site && (fault.advice ?? fault.steps) !== undefined;
  const matches = (name: string): boolean => hasAdvice(catalogue[name]) && new RegExp(pattern).test(name);
  const names = pattern === undefined ? usual : Object.keys(catalogue).filter(matches);
  if (names.length === 0) return;
  describeOnLab(`advice with ${site}`, () => {
    const lab = withCheckpoint(`advice-${site.toLowerCase().replace(' ', '-')}`, SITES[site]);
    for (const name of names) test(name, async () => followAdvice(await labStage(lab), catalogue[name]));
  });
}

async function followAdvice(stage: LabStage, fault: LabFault): Promise<void> {
  const { says, leaves, voters } = fault;
  await stage.startWriting();
  await fault.strike(stage, NODE);
  const screen = async () => (await stage.exec('headnode', ['quorate', 'status'])).stdout;
  const isNoticed = async () => (await stage.status()).causes.some(({ kind }) => !stage.noise.includes(kind));
  if (says) await expect.poll(screen, PATIENCE).toMatch(says);
  else await expect.poll(isNoticed, PATIENCE).toBe(true);

  const noise = leaves ? [...stage.noise, leaves] : stage.noise;
  // If the test runs out of time, its output shows how far it has come.
  const type: LabStage['type'] = async command => {
    console.log(`$ ${command}`);
    const outcome = await stage.type(command);
    console.log(outcome.said);
    return outcome;
  };
  const { steps, reasons, failed } = await heal({ ...stage, noise, type }, fault.repair && [fault.repair(stage, NODE)]);
  await fault.recovery?.(stage, NODE);
  const story = [...steps, ...reasons].join('\n');
  expect(failed, story).toEqual([]);
  if (fault.advice) expect(story).toMatch(fault.advice);
  if (fault.steps) expect(steps.join('\n')).toMatch(fault.steps);
  if (leaves) expect((await stage.status()).causes.map(({ kind }) => kind)).toContain(leaves);

  const members = await expectHealth(stage, story);
  expect(members, story).toHaveLength(3);
  if (voters) expect(members).toEqual(voters);
  const { lost, hashesEqual } = await stage.checkWrites();
  expect({ lost: fault.loses ? 0 : lost, hashesEqual }, story).toEqual({ lost: 0, hashesEqual: true });
}
