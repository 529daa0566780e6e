// A dry run takes the place of the run only if each of its tasks has done what it does in the run.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const play = (tasks: readonly string[]): string =>
  `- hosts: node002\n  tasks:\n${tasks.map(task => `    - { ${task} }\n`).join('')}`;
const RESTART = 'systemd_service: { name: etcd, state: restarted }';
const RESTART_IF_YES = `${RESTART}, when: "answer.user_input == 'yes'"`;
const QUESTION = 'pause: { prompt: Type yes }, register: answer';
const HEALTH = 'etcd_health: { timeout: 30 }';

test.each([
  ['decides', [QUESTION, RESTART_IF_YES]],
  ['has a default', ['pause: { prompt: Type yes, unattended: never }, register: answer', RESTART_IF_YES]],
  ['is checked', [QUESTION, `fail: { msg: declined }, when: "answer.user_input != 'yes'"`, RESTART]],
  ['follows a repair', [QUESTION, HEALTH, RESTART]],
  ['follows a snapshot and a repair', ['etcd_snapshot: { directory: /var/backups/etcd }', QUESTION, HEALTH, RESTART]],
])('the user is asked once, and the member restarts, if the answer %s', async (_, tasks) => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  const stopped = tasks.includes(HEALTH) ? cluster.machine('node003') : undefined;
  stopped?.stop();
  await cluster.pass(30);
  const questions: string[] = [];
  const prompt = async (question: string): Promise<string> => {
    questions.push(question);
    stopped?.start();
    await cluster.pass(20);
    return 'yes';
  };
  const { error, commands } = await runOn(cluster, play(tasks), {}, { prompts: { ask: async () => true, prompt } });
  expect(error).toBeUndefined();
  expect(questions).toEqual(['Type yes']);
  expect(commands.filter(command => /systemctl .*restart/.test(command))).toHaveLength(1);
});

test.each(['pause: { seconds: 60 }', 'etcd_health: { stable_for: 60, timeout: 100 }'])(
  '`%s` waits only once in a run that has nothing to change',
  async task => {
    const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
    const { error, events } = await runOn(cluster, play([task, `${RESTART}, when: false`]));
    expect(error).toBeUndefined();
    expect(Math.floor(events.at(-1).durationMs / 60_000)).toBe(1);
  },
);

test('a prompt without a terminal fails with a hint about `unattended`', async () => {
  const { error } = await runOn(await memoryCluster({ voters: 1 }), play([QUESTION]));
  expect(error?.hint).toContain('`unattended`');
});
