// Generated projects run the same tasks on the same hosts, in the same order, as the same users and with the same values as with
// ansible-playbook. More of them: QUORATE_SEEDS=100-199.
import { expect, test } from 'vitest';
import { ansiblePlaybook, siteWithFakeSsh } from '../support/ansible-site.ts';
import { generatedProject } from './generated-project.ts';
import { generatedRoles } from './generated-roles.ts';

const [first = 1, last = first] = (process.env.QUORATE_SEEDS ?? '1-2').split('-').map(Number);
const seeds = Array.from({ length: last - first + 1 }, (_, i) => first + i);

/** Text with braces is no report: ansible-core 2.20 quotes the task's source when it warns of `play_hosts`. */
const reportsIn = (said: string): readonly string[] => said.match(/<<[^<>{]*>>/g) ?? [];

test.each(seeds)(
  'the generated project of seed %i runs the same way as with ansible-playbook',
  { timeout: 180_000 },
  async seed => {
    const { files, args } = generatedProject(seed);
    const here = await siteWithFakeSsh(files);
    const theirs = await ansiblePlaybook(here, ...args);
    const ours = await here.quorate('run', ...args);
    expect(theirs.exitCode, theirs.said).toBe(0);
    expect(reportsIn(ours.stdout), ours.stderr).toEqual(reportsIn(theirs.said));
  },
);

test.each(seeds)('each host runs the same roles as with Ansible, in the role graphs of seed %i', async seed => {
  const { files, args } = generatedRoles(seed);
  const here = await siteWithFakeSsh(files);
  const theirs = await ansiblePlaybook(here, ...args);
  const ours = await here.quorate('run', ...args);
  const byGraphAndHost = (said: string) => Object.groupBy(reportsIn(said), report => report.split(':')[0] ?? '');
  expect([theirs.exitCode, ours.exitCode], theirs.said + ours.stderr).toEqual([0, 0]);
  expect(byGraphAndHost(ours.stdout)).toEqual(byGraphAndHost(theirs.said));
});
