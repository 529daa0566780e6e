// The chain of CI under BCM 9 with etcd 3.4: a member fails and is replaced.

import { expect, test } from 'vitest';
import type { StampedEvent } from '../../src/core/event.ts';
import { withChain } from '../support/chain.ts';
import { faultsIn } from '../support/journal-lines.ts';
import { mustKillAtOutput } from '../support/kill-at-output.ts';
import { describeOnLab, type Finished, succeeded, type TestLab } from '../support/lab.ts';
import { isActive, memberList, newestRun, overlays, resumeNewest, runPlaybook, runTasks } from '../support/runs.ts';
import { whileWriting } from '../support/systemd-lab.ts';

const VOTERS = ['node001', 'node002', 'node003'];

const said = ({ stdout, stderr }: Finished): string => `${stdout}\n${stderr}`;

async function journalOf(lab: TestLab, run: string): Promise<readonly StampedEvent[]> {
  const text = await lab.must('headnode', ['cat', `/root/.local/state/quorate/runs/${run}/journal.jsonl`]);
  const lines = text.split('\n').map(line => JSON.parse(line));
  expect(faultsIn(lines)).toEqual([]);
  return lines.slice(1);
}

describeOnLab('etcd under BCM', () => {
  const lab = withChain('e2e-bcm', '--nodes', '4', '--members', '3');

  test('a second operator is told who holds the lock, and changes nothing', async () => {
    const task = (name: string, state: string) =>
      `{ name: ${name}, etcdctl_member: { name: node004, peer_url: "https://10.141.0.4:2380", state: ${state} } }`;
    const write = (path: string, ...tasks: string[]) =>
      lab.must('headnode', ['tee', path], `- { hosts: headnode, tasks: [${tasks.join(', ')}] }\n`);
    await write('/root/ann.yml', task('Add', 'learner'), '{ wait_for: { path: /root/go } }', task('Remove', 'absent'));
    await write('/root/bob.yml', task('Remove', 'absent'));
    const first = runPlaybook(lab, ['/root/ann.yml']);
    try {
      await expect.poll(() => memberList(lab, 'node001'), { timeout: 120_000 }).toContain('unstarted learner');
      expect(said(await lab.exec('headnode', ['quorate', 'status']))).toMatch(
        /root on headnode has been changing this cluster since 2\S+, in the run \d{8}-\d{6}-ann-/,
      );
      // The second operator has a separate state directory, as on another machine, so only the lock in etcd blocks the
      // run.
      const second = await lab.exec('headnode', [
        'env',
        'QUORATE_STATE_DIR=/root/bob',
        'quorate',
        'run',
        'bob.yml',
        '--yes',
      ]);
      expect(second.exitCode).toBe(7);
      expect(said(second)).toMatch(/another run is changing this cluster: \d{8}-\d{6}-ann-\w+, by root on headnode/);
      expect(await memberList(lab, 'node001')).toContain('unstarted learner');
    } finally {
      await lab.must('headnode', ['touch', '/root/go']);
    }
    expect(await first).toMatchObject({ exitCode: 0 });
    expect(await lab.etcdctl('node001', 'get quorate/lock')).toBe('');
  });

  test('with a voter off, the guard refuses a command, a cmsh change or a script that could cost the quorum', async () => {
    succeeded(await lab.lab('fault', 'power-off', 'node003'));
    await lab.must('node002', ['sh', '-c', 'echo systemctl stop etcd > /root/maintain; chmod +x /root/maintain']);
    const risks = {
      '{ command: systemctl stop etcd, delegate_to: node002 }': 'quorum-lost',
      'cmsh_overlay: { overlays: [{ name: kube-default-etcd, nodes_absent: [node002] }] }': 'quorum-lost',
      '{ command: /root/maintain, delegate_to: node002 }': 'unknown-effect',
    };
    for (const [task, risk] of Object.entries(risks)) {
      const refused = await runTasks(lab, [task], '--allow', 'voters-down');
      expect(refused).toMatchObject({ exitCode: 6, changes: [], said: expect.stringContaining(risk) });
    }
    expect(await isActive(lab, 'node002')).toBe(true);
  });

  test('replace-failed-member survives two kills and resumes, repeats no change, and loses no write', async () => {
    for (const fault of ['wipe', 'power-on']) succeeded(await lab.lab('fault', fault, 'node003'));
    await whileWriting(lab, async () => {
      const replace = 'quorate run replace-failed-member -e node=node003 -e stable_for=1 --yes --json';
      // The first change is made, but its effect has not been seen. The second is under way.
      await mustKillAtOutput(lab, replace, '"type":"settling".*"name":"Start node003');
      const resume = `quorate resume ${(await newestRun(lab)).run} --yes --json`;
      await mustKillAtOutput(lab, resume, '"type":"changing".*"name":"Move node003');
      expect(await resumeNewest(lab)).toContain('3 voters, 0 learners; quorum 2; fault tolerance 1');
    });
    expect(await memberList(lab, 'node003')).toEqual(VOTERS);
    expect(await overlays(lab)).toEqual({ members: VOTERS, learners: [] });

    const { run, outcome } = await newestRun(lab);
    expect(outcome).toBe('done');
    const events = await journalOf(lab, run);
    expect(events.filter(({ type }) => type === 'resumed')).toHaveLength(2);
    const changed = events.flatMap(event =>
      event.type === 'ended' && event.status === 'changed' && event.where.item === undefined
        ? [`${event.where.task} ${event.where.within.join()}`]
        : [],
    );
    expect(changed).toEqual([...new Set(changed)]);
    // BCM restarts the voters once for the node that is added.
    const state = JSON.parse(await lab.must('headnode', ['cat', '/var/spool/cmd/state.json']));
    const restarts = state.events.filter(
      ({ host, text }) => host === 'node001' && text === 'Service etcd was restarted',
    );
    expect(restarts).toHaveLength(1);
  });
});
