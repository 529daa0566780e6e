// The pairs campaign injects two random faults into two of three members, and follows the advice of `quorate status`.
// That must end with three healthy voters that have every acknowledged write. With the same seed, the campaign
// continues where it stopped.
//   npm run campaign:pairs -- --pairs 30 --seed 7 --minutes 15
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { memberFaults } from '../faults/catalogue.ts';
import { strikesOn } from '../faults/strikes-on.ts';
import { labNamed, succeeded } from '../support/lab.ts';
import { labStage } from '../support/stage/lab-stage.ts';
import { expectHealth, healAfter, strikeIfPossible } from '../support/stage/trials.ts';
import { remember, remembered } from './progress-file.ts';
import { randomFrom, shuffled } from './random.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: String(Math.floor(Math.random() * 1e6)) },
    pairs: { type: 'string', default: '30' },
    only: { type: 'string' },
    minutes: { type: 'string', default: '600' },
    platform: { type: 'string', default: 'bcm' },
    state: { type: 'string' },
    lab: { type: 'string', default: 'campaign-pairs' },
  },
});
const platform = values.platform === 'systemd' ? 'systemd' : 'bcm';
if (platform !== values.platform) throw new Error(`--platform must be bcm or systemd, not ${values.platform}`);
const NODES = ['node001', 'node002', 'node003'];
/** Gives BCM and the other members time to notice. */
const SHOWS_MS = 8000;

const random = randomFrom(Number(values.seed));
const all = Object.entries(memberFaults)
  .filter(([, fault]) => !fault.isAlone && strikesOn(fault, platform))
  .toSorted(([, a], [, b]) => Number(b.isEarly ?? false) - Number(a.isEarly ?? false));
const pairs = shuffled(
  all.flatMap((first, i) => all.slice(i + 1).map(second => [first, second])),
  random,
).map(pair => {
  const nodes = shuffled(NODES, random);
  const strikes = pair.map(([name, fault], i) => ({ name, fault, node: nodes[i] ?? '' }));
  return { strikes, name: pair.map(([name]) => name.replaceAll(' ', '-')).join('+') };
});
const chosen = pairs
  .filter(({ name }) => values.only?.split(',').includes(name) ?? true)
  .slice(0, Number(values.pairs));
const stateFile = values.state ?? `.campaigns/pairs-${platform}-${values.seed}.json`;
const outcomes = remembered<Record<string, { readonly passed: boolean; readonly story: string }>>(stateFile, {});
const deadlineMs = Date.now() + Number(values.minutes) * 60_000;

const lab = labNamed(values.lab);
console.log(`campaign pairs, seed ${values.seed}`);
try {
  succeeded(await lab.lab('up', '--platform', platform, '--nodes', '5', '--members', '3'));
  succeeded(await lab.lab('checkpoint', 'base'));
  for (const { name, strikes } of chosen.filter(pair => !outcomes[pair.name])) {
    if (Date.now() > deadlineMs) break;
    const outcome = await play(strikes).then(
      story => ({ passed: true, story }),
      (error: unknown) => ({ passed: false, story: String(error) }),
    );
    outcomes[name] = outcome;
    remember(stateFile, outcomes);
    const where = strikes.map(({ node }) => node).join(', ');
    console.log(`${outcome.passed ? '' : 'FAILED '}${name} on ${where}: ${outcome.story}`);
  }
} finally {
  await lab.lab('down');
}
const passed = chosen.filter(({ name }) => outcomes[name]?.passed).length;
console.log(`campaign pairs, seed ${values.seed}: ${passed} of ${Object.keys(outcomes).length} pairs ended in health`);
process.exitCode = passed < chosen.length ? 1 : 0;

async function play(strikes: (typeof pairs)[number]['strikes']): Promise<string> {
  succeeded(await lab.lab('restore', 'base'));
  const stage = await labStage(lab);
  await stage.startWriting();
  for (const strike of strikes) await strikeIfPossible(stage, strike);
  await sleep(SHOWS_MS);
  const story = (await healAfter(stage, strikes)).steps.map(step => `\n    ${step}`).join('');
  const members = await expectHealth(stage, story);
  const { lost, hashesEqual } = await stage.checkWrites();
  if (members.length !== NODES.length || lost > 0 || !hashesEqual)
    throw new Error(`${JSON.stringify({ members, lost, hashesEqual })}${story}`);
  return story;
}
