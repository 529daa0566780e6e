// The invariant of consent: no healthy voter is removed, and no disk or member's data are wiped, unless a person has
// confirmed that step on that node, or the command has --yes. The losses are read from the in-memory cluster itself.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { fixedTest, sweepSize } from '../../support/sweeps.ts';
import { drawnLosses, installSitePrograms, playbookOf, WAYS_TO_HIDE } from './hidden-losses.ts';

/** Its member is called node003 or etcd3, depending on the platform. */
const NODE = 'node003';

function writeTasks(tasks) {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-consent-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, `${NODE}.yml`), JSON.stringify(tasks));
  return join(folder, `${NODE}.yml`);
}

function lossNamedBy({ verdict: { risk } }) {
  if (risk.change === 'remove' && risk.member.name.endsWith('3')) return 'removed';
  return risk.effect === 'wipe' && !risk.movesAside && risk.hosts.includes(NODE) ? 'wiped' : undefined;
}

/** Runs a case, and notes each loss that the node undergoes before a question that names it was answered with yes. */
async function play(drawn, { prepare, text, inputs } = {}) {
  const { platform, voters, loss, answer } = drawn;
  const cluster = await memoryCluster({ platform, voters });
  installSitePrograms(cluster, 'node002');
  const node = cluster.machine(NODE);
  const { bootId, server, dataPaths } = node;
  const playbook = text ?? playbookOf(drawn, node, writeTasks);
  const memberOf = () => cluster.machine('node001').data.log.members.find(({ name }) => name.endsWith('3'))?.id;
  const id = memberOf();
  await prepare?.(cluster);

  const [agreed, suffered, unasked, questions] = [new Set(), new Set(), new Set(), []];
  const look = () => {
    if (memberOf() !== id) suffered.add('removed');
    if (node.bootId !== bootId || (loss === 'erased data' && !node.disk.find(dataPaths.snap))) suffered.add('wiped');
    for (const one of suffered.difference(agreed)) unasked.add(one);
  };
  const ask = async steps => {
    look();
    const isYes = answer === 'yes' || (answer === 'only the first yes' && questions.length === 0);
    questions.push({ isYes, isUntouched: node.server === server });
    if (isYes) for (const step of steps) agreed.add(lossNamedBy(step));
    return isYes;
  };
  const options = answer === '--yes' ? {} : { prompts: answer === 'none' ? {} : { ask } };
  const run = await runOn(cluster, playbook, inputs, options);
  look();
  const story = `${run.outcome}: ${run.error?.message}; ${run.events.at(-1).undo?.error?.message}\n${playbook}`;
  return {
    cluster,
    run,
    story,
    questions,
    suffered: [...suffered],
    unasked: [...unasked],
    isUntouched: node.server === server,
  };
}

const numRuns = WAYS_TO_HIDE.length * sweepSize({ ci: 3, wide: 20, exhaustive: 100 });
const seed = Number(process.env.QUORATE_SEED ?? 124);
const losses = await fc.sample(drawnLosses, { seed, numRuns, plugins: [fc.unbiased()] });
const cases = losses.map((drawn, index) => ({ ...drawn, hiding: WAYS_TO_HIDE[index % WAYS_TO_HIDE.length] }));

test.each(cases)(
  '$loss hidden by $hiding needs consent, on $platform with $voters voters and the answer $answer',
  async drawn => {
    const { loss, hiding, answer } = drawn;
    const { run, story, questions, suffered, unasked, isUntouched } = await play(drawn);
    expect(unasked, `lost without consent: ${story}`).toEqual([]);
    // A change of an overlay that differs from the planned one is refused in any case.
    const isOtherOverlay = drawn.platform === 'bcm' && hiding === 'another name in the dry run';
    if (answer === 'yes' && !isOtherOverlay) expect(suffered, story).toContain('removed');
    if (answer === 'none' && hiding !== 'an undo')
      expect([run.outcome, run.error.code], story).toEqual(['refused', 'not-confirmed']);
    if (questions.some(({ isYes }) => !isYes)) expect(run.outcome, story).not.toBe('done');
    if (!loss.startsWith('call')) return;
    // One question covers a call, and comes before the member is stopped.
    expect(questions.length, story).toBeLessThanOrEqual(hiding === 'another name in the dry run' ? 2 : 1);
    expect(
      questions.filter(question => !question.isUntouched),
      story,
    ).toEqual([]);
    if (suffered.length === 0) expect(isUntouched, story).toBe(true);
  },
);

const HIDDEN = { platform: 'systemd', voters: 5, hiding: 'an unknown name', answer: 'none' };

fixedTest.each(['erased data', 'call of a removal'])('--yes covers the hidden loss: %s', async loss => {
  const { run, story, suffered } = await play({ ...HIDDEN, loss, answer: '--yes' });
  expect([run.outcome, suffered[0]], story).toEqual(['done', 'removed']);
});

fixedTest.each(['removal', 'call of a removal'])('the hidden %s of a dead voter needs no terminal', async loss => {
  const prepare = cluster => cluster.machine(NODE).stop();
  const { run, story, suffered } = await play({ ...HIDDEN, loss }, { prepare });
  expect([run.outcome, suffered], story).toEqual(['done', ['removed']]);
});

fixedTest.each(['removal after a stop', 'call of a removal'])(
  'only a resume with --yes finishes the %s',
  async loss => {
    const { run, cluster } = await play({ ...HIDDEN, loss });
    expect(run.events.at(-1).next).toEqual([expect.stringMatching(/^quorate resume \S+ --yes$/)]);
    const again = await run.resume({ prompts: {} });
    expect(again.error.code).toBe('not-confirmed');
    expect((await again.resume()).outcome).toBe('done');
    expect(cluster.machine('node001').data.log.members).toHaveLength(4);
  },
);

fixedTest('an imported playbook that the plan lacked is confirmed like a call', async () => {
  const text = `
- hosts: headnode
  gather_facts: false
  tasks: [{ command: /opt/site/pick ${NODE}, register: chosen }]
- { import_playbook: playbooks/remove-member.yml, when: chosen.rc == 0 }
`;
  const { story, questions, suffered, unasked } = await play(
    { ...HIDDEN, answer: 'yes' },
    { text, inputs: { node: NODE } },
  );
  expect([questions, suffered, unasked], story).toEqual([[{ isYes: true, isUntouched: true }], ['removed'], []]);
});

const REMOVE = { etcdctl_member: { name: NODE, state: 'absent' } };
const CALL = { include_procedure: 'remove-member', inputs: { node: NODE } };

fixedTest.each([
  ['ignore_errors', [{ ...REMOVE, ignore_errors: true }, REMOVE]],
  ['retries', [{ ...REMOVE, retries: 2, delay: 1 }]],
  ['a rescue around a call', [{ block: [CALL], rescue: [REMOVE] }]],
  ['an always section', [{ block: [CALL], always: [REMOVE] }]],
  ['check_mode: false', [{ ...REMOVE, check_mode: false }]],
  ['a removal by etcdctl', [{ command: 'etcdctl member remove {{ chosen.stdout }}', delegate_to: 'node001' }]],
])('a declined confirmation stops the change despite %s', async (_, block) => {
  const tasks = [
    { command: `/opt/site/pick ${NODE}`, register: 'chosen' },
    { block, when: 'chosen.rc == 0' },
  ];
  const text = `- ${JSON.stringify({ hosts: 'headnode', gather_facts: false, lowers_fault_tolerance: true, tasks })}\n`;
  const { run, story, suffered, isUntouched } = await play({ ...HIDDEN, answer: 'no' }, { text });
  expect([run.outcome, suffered, isUntouched], story).toEqual(['interrupted', [], true]);
});
