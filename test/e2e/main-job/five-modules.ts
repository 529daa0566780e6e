// The five modules that the main job is made of, each by itself, on the three voters that the main job has left.
import { describe, expect, test } from 'vitest';
import type { StampedEvent } from '../../../src/core/event.ts';
import type { TestLab } from '../../support/lab.ts';

/** An address of the practice cluster's network that no host has. */
const NOBODY = 'https://10.141.0.99:2380';

/** Runs the tasks as one play, and returns how each has ended: its status, or the message of its error. */
async function endsOf(lab: TestLab, host: string, tasks: readonly object[]): Promise<readonly string[]> {
  await lab.must('headnode', ['tee', '/root/module.yml'], JSON.stringify([{ hosts: host, tasks }]));
  const { stdout, stderr } = await lab.exec('headnode', ['quorate', 'run', '/root/module.yml', '--yes', '--json']);
  // These plays are parts of procedures, so lint rightly warns about some of them.
  expect(stderr).not.toMatch(/^(error|quorate):/m);
  const events = stdout.split('\n').map((line): StampedEvent => JSON.parse(line));
  return events.flatMap(event => (event.type === 'ended' ? [event.error?.message ?? event.status] : []));
}

export function describeFiveModules(lab: TestLab): void {
  describe('etcdctl_member and wait_for_learner', () => {
    const learners = async () =>
      (await lab.etcdctl('node001', 'member list')).split('\n').filter(line => line.endsWith('true'));

    test('a learner is added once, and the wait for it fails if it never starts', async () => {
      const add = { etcdctl_member: { name: 'node099', peer_url: NOBODY, state: 'learner' } };
      const wait = { wait_for_learner: { peer_url: NOBODY, timeout: 1 } };
      expect(await endsOf(lab, 'headnode', [add, add, wait])).toEqual([
        'changed',
        'ok',
        expect.stringMatching(/start/),
      ]);
      expect(await learners()).toEqual([expect.stringContaining(NOBODY)]);
    });

    test('the learner is removed once, and a voter needs neither a promotion nor a wait', async () => {
      const remove = { etcdctl_member: { peer_url: NOBODY, state: 'absent' } };
      const promote = { etcdctl_member: { name: 'node003', state: 'voter' } };
      const wait = { wait_for_learner: { name: 'node003' } };
      expect(await endsOf(lab, 'headnode', [remove, remove, promote, wait])).toEqual(['changed', 'ok', 'ok', 'ok']);
      expect(await learners()).toEqual([]);
    });
  });

  describe('cmsh_overlay', () => {
    const overlays = () => lab.must('headnode', ['cmsh', '-c', 'configurationoverlay; list']);

    test('a clone is made once, without the nodes of the original', async () => {
      const clone = { cmsh_overlay: { overlays: [{ name: 'spare', clone_from: 'kube-default-etcd', priority: 520 }] } };
      expect(await endsOf(lab, 'headnode', [clone, clone])).toEqual(['changed', 'ok']);
      const row = (await overlays()).split('\n').find(line => line.startsWith('spare'));
      expect(row).toContain('520');
      expect(row).not.toContain('node00');
    });

    test('it is removed once', async () => {
      const remove = { cmsh_overlay: { overlays: [{ name: 'spare', state: 'absent' }] } };
      expect(await endsOf(lab, 'headnode', [remove, remove])).toEqual(['changed', 'ok']);
      expect(await overlays()).not.toContain('spare');
    });
  });

  describe('rsync_dir', () => {
    test('a directory is copied once', async () => {
      const copy = { rsync_dir: { src: '/etc/ssh/sshd_config.d', dest: '/cm/shared/copy' } };
      await lab.must('node001', ['tee', '/etc/ssh/sshd_config.d/note'], 'copied');
      expect(await endsOf(lab, 'node001', [copy, copy])).toEqual(['changed', 'ok']);
      expect(await lab.must('headnode', ['cat', '/cm/shared/copy/note'])).toBe('copied');
    });

    test('the data of a running member are not copied', async () => {
      const copy = { rsync_dir: { src: '/var/lib/etcd', dest: '/cm/shared/data', marker: 'write' } };
      expect(await endsOf(lab, 'node001', [copy])).toEqual([
        'etcd on node001 is active. A copy of a running member would be incomplete',
      ]);
      expect((await lab.exec('headnode', ['test', '-e', '/cm/shared/data/member'])).exitCode).toBe(1);
    });
  });

  test('systemd_check tells a running unit from one that does not exist', async () => {
    const check = (unit: string, state: string) => ({ systemd_check: { unit, state, timeout: 0 } });
    const tasks = [check('etcd', 'active'), check('absent', 'inactive'), check('etcd', 'inactive')];
    expect(await endsOf(lab, 'node001', tasks)).toEqual(['ok', 'ok', expect.stringMatching(/etcd.* active/)]);
  });
}
