// Decides from the journals in a state directory whether a run repeats the last one.

import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Risk } from '../../../src/core/guard.ts';
import type { Json } from '../../../src/core/value.ts';
import { earlierRuns } from '../../../src/history/recorded-runs.ts';
import { JOURNAL_FILE, type RunMetadata, VERSION } from '../../../src/runner/journal/format.ts';
import { isRepeated } from '../../../src/runner/recovery/earlier-runs/repeated-run.ts';
import { fixturePath } from '../../compatibility/fixtures.ts';
import { checkOn } from '../../support/memory-cluster/runs.ts';
import { clusterOf } from '../../support/memory-cluster/states.ts';
import { goodRun, stampEvents } from '../../support/run-events.ts';

const cwd = '/srv';
let state: string;
beforeEach(async () => {
  state = await mkdtemp(join(tmpdir(), 'quorate-repeated-'));
});
afterEach(() => rm(state, { recursive: true, force: true }));

const access = { module: 'etcd/kube-default' };
const RISKS: Readonly<Record<string, Risk>> = {
  restarted: { kind: 'service', effect: 'restart', hosts: ['node001'], together: false, access },
  commanded: { kind: 'opaque', command: 'sh tidy.sh' },
};
const MOVE = { from: 'node001', to: 'node002' };
const about: RunMetadata = {
  ...{ version: '1', user: 'root', host: 'headnode', cwd, playbook: 'migrate-member', options: { forks: 10 } },
  ...{ inputs: {}, secrets: [], files: {}, inventory: { origin: '', hosts: [], groups: {} } },
};

/** A run that added a member, only restarted etcd, only ran a command of unknown effect, or only read. */
async function remember(
  number: number,
  playbook: string,
  inputs: Record<string, Json>,
  did: 'added' | 'restarted' | 'commanded' | 'looked' = 'added',
) {
  const events = goodRun.flatMap(event => {
    if (event.type !== 'judged' || did === 'added') return [event];
    const risk = RISKS[did];
    return risk ? [{ ...event, verdict: { ...event.verdict, risk } }] : [];
  });
  const folder = join(state, 'runs', `r${number}`);
  const lines = [
    { journal: VERSION, run: `r${number}`, about },
    ...stampEvents(events).map(event => ({
      ...event,
      ...(event.type === 'run-started' ? { playbook, inputs } : {}),
      atMs: event.atMs + number * 1e6,
    })),
  ];
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, JOURNAL_FILE), lines.map(line => `${JSON.stringify(line)}\n`).join(''));
}

async function repeated(inputs: Record<string, Json> = MOVE) {
  const { plan } = await checkOn(await clusterOf('one'), 'migrate-member', inputs);
  return await isRepeated({ plan, cwd, isShipped: true, inputs: plan.plays[0].params }, earlierRuns(state));
}

test('a run counts as a repetition if playbook and inputs match, and no other run has changed the membership since', async () => {
  const { source, plays } = (await checkOn(await clusterOf('one'), 'migrate-member', MOVE)).plan;
  const { params = {} } = plays[0] ?? {};
  expect(await repeated()).toBe(false);
  await remember(1, source.name, { ...params, stable_for: 1 });
  expect(await repeated()).toBe(true);
  expect(await repeated({ ...MOVE, to: 'node003' })).toBe(false);
  await remember(2, 'playbooks/verify.yml', {}, 'looked');
  expect(await repeated()).toBe(true);
  await remember(3, 'playbooks/restart.yml', {}, 'restarted');
  expect(await repeated()).toBe(true);
  await remember(4, 'playbooks/remove-member.yml', { node: 'node001' });
  expect(await repeated()).toBe(false);
  await remember(5, source.name, { ...params }, 'commanded');
  expect(await repeated()).toBe(false);
  await remember(6, source.name, { ...params }, 'restarted');
  expect(await repeated()).toBe(true);
});

test.each(['2-extend-killed', '2-extend-killed-by-a-later-build', '13-extend-killed'])(
  'the repetition of the run %s, which began in another folder, is recognized by its inputs',
  async name => {
    const journal = fixturePath(`stored/journal/${name}.jsonl`);
    await cp(journal, join(state, 'runs', 'r1', JOURNAL_FILE));
    const repeats = async (inputs: Record<string, Json>, isShipped = true) => {
      const { plan } = await checkOn(await clusterOf('one'), 'extend-to-three', inputs);
      return await isRepeated({ plan, cwd, isShipped, inputs: plan.plays[0].params }, earlierRuns(state));
    };
    const nodes = ['node001', 'node002', 'node003'];
    expect(await repeats({ nodes })).toBe(true);
    expect(await repeats({ nodes }, false)).toBe(false);
    expect(await repeats({ nodes: nodes.with(2, 'node004') })).toBe(false);
    expect(await repeats({ nodes, overlay: 'other' })).toBe(false);
  },
);
