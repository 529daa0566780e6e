// Tests sparse inventories, which do not call the head node `headnode`, or lack both the name and the address of a
// member.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, projectRoot, succeeded } from '../../../support/lab.ts';
import { accessLab, inventoryLine } from '../../../support/lab-access.ts';
import { runTasks } from '../../../support/runs.ts';

const NODES = ['node001', 'node002', 'node003'];

const FROM_ELSEWHERE = `- hosts: master
  gather_facts: false
  tasks:
    - etcd_site:
      register: site
    - etcd_health:
      register: health
    - assert: { that: [site.overlay == 'kube-default-etcd', health.voters == 3] }
    - etcd_snapshot:
    - etcd_move_leader: { away_from: node003 }
    - cmsh_overlay: { overlays: [{ name: "{{ site.overlay }}", nodes_absent: [node002, node003] }] }
`;

describeOnLab('members with their own names, on a second network', () => {
  const lab = withChain('e2e-inventories', '--nodes', '3', '--members', '3', '--site', 'member-names,second-network');

  test('a playbook works on BCM from another machine, and the guard sees the cluster', async () => {
    const cwd = await mkdtemp(join(tmpdir(), 'quorate-elsewhere-'));
    onTestFinished(() => rm(cwd, { recursive: true }));
    const { inNetwork, PATH } = await accessLab(lab.name, cwd);
    const hosts = `master ansible_host=10.141.255.254\n[etcd]\n${NODES.map(inventoryLine).join('')}`;
    await writeFile(join(cwd, 'hosts'), hosts);
    const run = async (playbook: string) => {
      await writeFile(join(cwd, 'site.yml'), playbook);
      const [program = '', ...words] = [...inNetwork, join(projectRoot, 'bin/quorate'), 'run', 'site.yml'];
      const env = { PATH, QUORATE_STATE_DIR: join(cwd, 'state') };
      return await execa(program, [...words, '-i', 'hosts', '--yes'], { cwd, env, reject: false, all: true });
    };
    const refused = await run(FROM_ELSEWHERE);
    expect(refused.exitCode, refused.all).toBe(6);
    expect(refused.all).toContain('1 of 3 voters would be healthy');
    const done = await run(FROM_ELSEWHERE.replace(/.*cmsh_overlay.*\n/, ''));
    expect(done.exitCode, done.all).toBe(0);
    expect(await lab.must('headnode', ['ls', '/cm/shared/backup/etcd'])).toMatch(/node00\d/);
  });

  test('a misspelt name of the etcd cluster is corrected', async () => {
    const status = await lab.exec('headnode', ['quorate', 'status', '--etcd-cluster', 'kube-defalt']);
    expect(status.stderr).toMatch(/no member of an etcd cluster kube-defalt.*\n.*--etcd-cluster kube-default$/m);
    expect(status).toMatchObject({ exitCode: 3, stdout: '' });
  });

  test('etcd_status and status find the node of a member that is off', async () => {
    succeeded(await lab.lab('fault', 'power-off', 'node003'));
    const placed = ['{ etcd_status: {}, register: seen }', `{ assert: { that: "'node003' in seen.member_nodes" } }`];
    expect(await runTasks(lab, placed)).toMatchObject({ exitCode: 0, said: '' });
    const { members } = JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json'])).stdout);
    expect(members).toContainEqual(expect.objectContaining({ name: 'etcd-node003', node: 'node003' }));
  });
});
