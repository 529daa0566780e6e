// The proof between two commands leaves out the connections between untouched peers, and must still find the same harm.
import { describe, expect, test } from 'vitest';
import { FOLLOW_PATHS } from '../../../src/host/scripts/follow-paths.ts';
import { READ_SETTINGS } from '../../../src/host/scripts/read-settings.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { TUNE, withHiddenEffects } from './hidden-effects.ts';

function scripts(count, { ofPlay = '', ofTask = '' } = {}) {
  const tasks = Array.from({ length: count }, () => `{ command: ${TUNE} harmless, ${ofTask} }`);
  return `- { name: Tune, hosts: etcd_members, tasks: [${tasks.join(', ')}], ${ofPlay} }\n`;
}

async function fiveMembers(platform = 'systemd') {
  const cluster = await memoryCluster({ platform, voters: 5 });
  return { cluster, effects: withHiddenEffects(cluster) };
}

/** Runs one script on each member, and returns the other jobs by the number of scripts that came before them. */
async function jobsBetweenScripts() {
  const { cluster, effects } = await fiveMembers();
  const jobs = [];
  const at = ({ job, host }) => void (job && jobs.push({ after: effects.ranOn.length, host, argv: job.argv }));
  expect((await runOn(cluster, scripts(1), {}, { at })).outcome).toBe('done');
  return Map.groupBy(jobs, ({ after }) => after);
}

test('all connections are tested before the first command and after the last, and about half of them in between', async () => {
  const connectionsIn = jobs =>
    jobs.flatMap(({ argv }) => (argv.includes(FOLLOW_PATHS) ? argv.filter(word => word.startsWith('https:')) : []));
  const counts = [...(await jobsBetweenScripts()).values()].map(jobs => connectionsIn(jobs).length);
  // These are the connections tested before the first of five commands, and after each one. A full check has 25.
  // Between two commands, the 4 × 3 connections among the untouched peers are skipped, which leaves 13.
  expect(counts).toEqual([25, 13, 13, 13, 13, 25]);
});

test('after a command, the run reads the settings again only on the member that the command ran on', async () => {
  const jobs = (await jobsBetweenScripts()).get(2);
  // The script is the last change there, so the second reading finds out whether the member would start again.
  expect(jobs.filter(({ argv }) => argv.includes(READ_SETTINGS)).map(({ host }) => host)).toEqual([
    'node002',
    'node002',
  ]);
});

describe.each(MACHINES)('on %s, a command that harms a member on another host', platform => {
  const harms = ['blocks-peers', 'blocks-outgoing', 'blocks-clients'];
  test.each(harms.flatMap(effect => ['node002', 'node005'].map(victim => [effect, victim])))(
    'stops the run after the first host if it %s on %s',
    async (effect, victim) => {
      const { cluster, effects } = await fiveMembers(platform);
      const at = () => void (effects.ranOn.length > 0 && effects.apply(victim, effect));
      const run = await runOn(cluster, scripts(1), {}, { at });
      expect([run.outcome, effects.ranOn]).toEqual(['refused', ['node001']]);
    },
  );
});

describe('the plan', () => {
  async function warningsFor(playbook) {
    const { events } = await runOn((await fiveMembers()).cluster, playbook, {}, { check: true });
    return events.flatMap(event => (event.type === 'warning' ? event.message : []));
  }

  test('says that many commands on members will be slow, and what helps', async () => {
    expect(await warningsFor(scripts(10))).toEqual([
      expect.stringMatching(
        /“Tune” will be slow.* 50 proofs. With `serial: 1` the play needs 5.*`changed_when: false`/,
      ),
    ]);
  });

  test.each([
    ['a few commands', scripts(2)],
    ['a play with serial: 1', scripts(10, { ofPlay: 'serial: 1' })],
    ['commands that only read', scripts(10, { ofTask: 'changed_when: false, check_mode: false' })],
  ])('does not warn of %s', async (_, playbook) => expect(await warningsFor(playbook)).toEqual([]));
});
