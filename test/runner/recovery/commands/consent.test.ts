// A risk that was accepted, and a plan that was confirmed, count only for the cluster as it was then.
import { describe, expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { addLearner } from '../../../support/changes-by-hand.ts';
import { announce, playOn, projectWith, RUN } from './project.ts';

const stop = (node: string): string =>
  `{ name: Stop ${node}, systemd_service: { name: etcd, state: stopped }, delegate_to: ${node} }`;

/** Fails a run at its gate, before it stops the second of three voters. */
async function runWithAcceptedRisk() {
  const gate = '{ stat: { path: /etc/open }, register: gate, failed_when: not gate.stat.exists }';
  const tasks = [stop('node003'), gate, stop('node002')];
  const project = await projectWith(playOn('node001', tasks));
  const failed = await project.type(`${RUN} --yes --allow quorum-lost`);
  expect(failed.exitCode, failed.said).toBe(exit.failed);
  project.repair();
  return { ...project, isStopped: (): boolean => project.cluster.machine('node002').server === undefined };
}

describe('the --allow of a run', () => {
  test('still counts in its resume, if the cluster is as the run has left it', async () => {
    const { type, isStopped } = await runWithAcceptedRisk();
    await type('resume RUN --yes');
    expect(isStopped()).toBe(true);
  });

  test('must be typed again, once somebody has changed the cluster', async () => {
    const { type, cluster, isStopped } = await runWithAcceptedRisk();
    cluster.machine('node003').start();
    await cluster.pass(30);
    await addLearner(cluster, 'node004');
    cluster.machine('node003').stop();
    await cluster.pass(30);
    for (const _ of ['first resume', 'second resume']) {
      const refused = await type('resume RUN --yes');
      expect([refused.exitCode, isStopped()], refused.said).toEqual([exit.refused, false]);
      expect(refused.said).toContain('quorum-lost');
    }
    const allowed = await type('resume RUN --yes --allow quorum-lost');
    expect(isStopped(), allowed.said).toBe(true);
  });
});

test('the --yes of a run does not confirm its resume', async () => {
  const { type, isStopped } = await runWithAcceptedRisk();
  expect(await type('resume RUN')).toMatchObject({
    exitCode: exit.refused,
    said: expect.stringContaining('[not-confirmed]'),
  });
  await type('resume RUN', { answers: ['no'] });
  expect(isStopped()).toBe(false);
  await type('resume RUN', { answers: ['yes'] });
  expect(isStopped()).toBe(true);
});

test('the decision on an interrupted command is asked for once, although the dry run reaches it too', async () => {
  const { type, cluster } = await projectWith(
    playOn('web', [announce('first'), stop('node003').replace('stopped', 'restarted')]),
  );
  await type(`${RUN} --yes`, { killAfter: /wall first/ });
  cluster.machine('node005').powerOff();
  cluster.machine('node005').powerOn();
  const { said, exitCode } = await type('resume RUN', { answers: ['done', 'yes'] });
  expect([said.match(/Was it completed/g)?.length, exitCode], said).toEqual([1, exit.done]);
});
