// The main job, whole: one member becomes three by section 6, with a client writing all the time.

import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import type { StampedEvent } from '../../../src/core/event.ts';
import { withChain } from '../../support/chain.ts';
import { describeOnLab, projectRoot, succeeded, type TestLab } from '../../support/lab.ts';
import { describeFiveModules } from './five-modules.ts';

const RUN = ['quorate', 'run', 'extend-to-three', '-e', 'nodes=node001,node002,node003', '-e', 'stable_for=1'];

function eventsOf(stdout: string): readonly StampedEvent[] {
  return stdout.split('\n').map(line => JSON.parse(line));
}

function lastOf<T extends StampedEvent['type']>(events: readonly StampedEvent[], type: T) {
  const last = events.findLast((event): event is Extract<StampedEvent, { type: T }> => event.type === type);
  if (!last) throw new Error(`no event ${type}`);
  return last;
}

/** The members as `etcdctl member list` of the article prints them: name, whether started, whether a learner. */
async function members(lab: TestLab): Promise<string[]> {
  const lines = (await lab.etcdctl('node001', 'member list')).trim().split('\n');
  return lines.map(line => {
    const [, started, name, , , learner] = line.split(', ');
    return `${name} ${started} learner=${learner}`;
  });
}

async function extendsToThree(lab: TestLab): Promise<void> {
  succeeded(await lab.lab('writer', 'start'));
  const first = await lab.exec('headnode', [...RUN, '--yes', '--json']);
  const events = eventsOf(first.stdout);
  const ended = lastOf(events, 'run-ended');
  expect(ended.error).toBeUndefined();
  expect(first.exitCode).toBe(0);
  expect(ended.outcome).toBe('done');
  expect((await members(lab)).sort()).toEqual([
    'node001 started learner=false',
    'node002 started learner=false',
    'node003 started learner=false',
  ]);

  const { view } = lastOf(events, 'membership');
  expect(view.quorumStatus).toMatchObject({ voters: 3, healthy: 3, learners: 0, quorum: 2, spareVoters: 1 });
  expect(view.members.map(member => member.health)).toEqual(['healthy', 'healthy', 'healthy']);

  // In the order that costs least: each node moves to the default overlay (6.5) before it is promoted (6.4).
  const changing = events.flatMap(event => (event.type === 'changing' ? [event.where] : []));
  const steps = changing.filter(where => where.module !== 'directory' && where.module !== 'etcd_snapshot');
  expect(steps.map(({ name, within }) => [name.split(' ')[0], ...within].join(' '))).toEqual(
    ['node002', 'node003'].flatMap(node => ['Mark', 'Add', 'Start', 'Move', 'Promote'].map(step => `${step} ${node}`)),
  );

  const overlays = await lab.must('headnode', [
    'cmsh',
    '-c',
    'configurationoverlay; use kube-default-etcd; get nodes; ..; use kube-default-etcd-learners; get nodes',
  ]);
  expect(overlays.match(/node00\d/g)?.sort()).toEqual(['node001', 'node002', 'node003']);

  const again = await lab.exec('headnode', [...RUN, '--json']);
  const secondEvents = eventsOf(again.stdout);
  expect(again.exitCode).toBe(0);
  expect(secondEvents.filter(event => event.type === 'changing')).toEqual([]);
  expect(secondEvents.filter(event => event.type === 'planned-changes')).toEqual([]);
  expect(lastOf(secondEvents, 'run-ended').totals.headnode).toMatchObject({ changed: 0, failed: 0 });

  const written = await lab.lab('writer', 'check', '--json');
  const report = JSON.parse(written.stdout);
  expect(report).toMatchObject({ lost: 0, hashesEqual: true });
  expect(report.acknowledged).toBeGreaterThan(100);
}

describeOnLab('extend-to-three, cmsh strict', () => {
  const lab = withChain('e2e-strict', '--nodes', '3', '--members', '1', '--profile', 'strict');

  test('shows its planned changes and asks; without a terminal and without --yes it changes nothing', async () => {
    const asked = await lab.exec('headnode', RUN);
    expect(asked.exitCode).toBe(6);
    expect(asked.stdout).toContain('--yes');
    expect(await members(lab)).toEqual(['node001 started learner=false']);
  });

  test('--check changes nothing, and lists every step that the real run then makes', async () => {
    const checked = await lab.exec('headnode', [...RUN, '--check', '--json']);
    expect(checked.exitCode).toBe(0);
    const { steps } = lastOf(eventsOf(checked.stdout), 'planned-changes');
    const judged = steps.filter(step => !step.unjudged);
    expect(judged.map(step => [step.name.split(' ')[0], ...step.within, step.verdict.kind].join(' '))).toEqual([
      'Add node002 safe',
      'Start node002 interrupts',
      'Move node002 safe',
      'Promote node002 safe',
      'Add node003 safe',
      'Start node003 interrupts',
      'Move node003 safe',
      'Promote node003 safe',
    ]);
    expect(await members(lab)).toEqual(['node001 started learner=false']);
  });

  test('one member becomes three; run again, it changes nothing; no acknowledged write is lost', () =>
    extendsToThree(lab));

  test('status lists every member, and finds no problem', async () => {
    const { exitCode, stdout } = await lab.exec('headnode', ['quorate', 'status']);
    expect(exitCode).toBe(0);
    expect(stdout).toContain('3 voters, 0 learners; quorum 2; fault tolerance 1');
    expect(stdout).not.toMatch(/^(error|warning):/m);
  });

  test("the README's commands for a head node do what it says", async () => {
    const readme = await readFile(`${projectRoot}/README.md`, 'utf8');
    const commands = [...readme.matchAll(/^\[root@headnode ~\]# (.+)$/gm)].map(([, command]) => command ?? '');
    expect(commands.length).toBeGreaterThan(1);
    for (const command of commands) succeeded(await lab.exec('headnode', ['sh', '-c', command]));
  });

  describeFiveModules(lab);
});
