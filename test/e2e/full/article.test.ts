// The flat examples of the vendor's article leave a practice cluster in the same states as the shipped playbooks.
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { describeOnLab, succeeded, withLab } from '../../support/lab.ts';
import { memberList, overlays, runPlaybook } from '../../support/runs.ts';

const NODE = ['-e', 'node=node003'];
const BRIEFLY = [...NODE, '-e', 'stable_for=1'];
const RESTARTS = ['--allow', 'voters-down'];

const SHIPPED = [
  ['remove-member', ...NODE],
  ['add-member', ...BRIEFLY],
  ['backup-member', ...BRIEFLY],
  ['restore-member', ...BRIEFLY, ...RESTARTS],
];
const FLAT = [
  ['./remove-member.yml', ...NODE],
  ['./add-member.yml', ...BRIEFLY],
  ['./backup-and-restore.yml', ...BRIEFLY, '-e', 'step=backup'],
  ['./backup-and-restore.yml', ...BRIEFLY, '-e', 'step=restore', ...RESTARTS],
];

describeOnLab('the flat examples of the article', () => {
  const lab = withLab('e2e-article', '--nodes', '3', '--members', '3');

  async function statesAfter(runs) {
    const states = [];
    for (const words of runs) {
      const run = await runPlaybook(lab, words);
      expect(run.exitCode, run.said).toBe(0);
      const look =
        'systemctl is-active --quiet etcd && echo runs; ls -d /var/lib/etcd/member; stat -c %a /var/lib/etcd';
      const { stdout: node } = await lab.exec('node003', ['sh', '-c', look]);
      states.push({ members: await memberList(lab, 'node001'), overlays: await overlays(lab), node });
    }
    return states;
  }

  test('remove, add, back up and restore a member like the shipped playbooks', { timeout: 900_000 }, async () => {
    for (const file of ['remove-member.yml', 'add-member.yml', 'backup-and-restore.yml'])
      await lab.must('headnode', ['tee', file], await readFile(`docs/article/${file}`, 'utf8'));
    succeeded(await lab.lab('writer', 'start'));
    const flat = await statesAfter(FLAT);
    expect(flat.map(({ members }) => members.length)).toEqual([2, 3, 3, 3]);
    const shipped = await statesAfter(SHIPPED);
    // The overlay for learners exists only since the first addition.
    expect(flat[0]).toEqual({ ...shipped[0], overlays: flat[0].overlays });
    expect(flat.slice(1)).toEqual(shipped.slice(1));
    expect(JSON.parse((await lab.lab('writer', 'check', '--json')).stdout)).toMatchObject({
      lost: 0,
      hashesEqual: true,
    });
  });
});
