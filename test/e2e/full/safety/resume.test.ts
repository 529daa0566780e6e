// A run that is killed, stopped or refused on the practice cluster, and resumed.

import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { killAtOutput } from '../../../support/kill-at-output.ts';
import { describeOnLab, type Finished, succeeded, type TestLab } from '../../../support/lab.ts';
import { newestRun } from '../../../support/runs.ts';
import { Terminal } from '../../../support/terminal.ts';

const RUNS = '/root/.local/state/quorate/runs';

async function resume(lab: TestLab, ...words: string[]): Promise<Finished> {
  return await lab.exec('headnode', ['quorate', 'resume', (await newestRun(lab)).run, ...words]);
}

const ONCE = `
- name: Things that must happen once
  hosts: etcd
  params:
    token: { type: string, secret: true }
  tasks:
    - name: count
      command: sh -c 'sleep 1; echo {{ item }} >> /root/count; sleep 3; echo told {{ item }}'
      loop: [one, two]
      register: counted
    - name: use the secret
      command: { argv: [printf, "%s", "{{ token }}"], repeatable: true }
      register: used
    - name: waits
      pause: { seconds: 2 }
    - name: lasts
      command: sh -c 'echo last {{ used.stdout | length }} {{ counted.results | length }} >> /root/count'
`;

const RESTART = `
- hosts: headnode
  tasks:
    - name: restart it
      systemd_service: { name: tick, state: restarted }
      notify: tell
    - name: waits
      pause: { seconds: 2 }
  handlers:
    - name: tell
      command: sh -c 'echo told >> /root/told'
`;

describeOnLab('an interrupted task that must not be repeated', () => {
  const lab = withChain('e2e-resume-once', '--nodes', '3', '--members', '3');
  const NODES = ['node001', 'node002', 'node003'];
  const counts = () => Promise.all(NODES.map(node => lab.must(node, ['cat', '/root/count'])));
  const SECRET = 'hunter2hunter2';
  /** A delay in seconds after which the command has been sent, but has not ended. */
  const IN_MID_COMMAND = 0.5;

  test("is neither repeated nor skipped without the user's decision", async () => {
    await lab.must('headnode', ['sh', '-c', 'cat > /root/once.yml'], ONCE);
    const run = `quorate run /root/once.yml -e token=${SECRET} --json`;
    await killAtOutput(lab, run, '"type":"changing".*"item":"two"', IN_MID_COMMAND);

    const without = await resume(lab);
    expect(without).toMatchObject({ exitCode: 3, stderr: expect.stringContaining("-e 'token=…'") });
    const refused = await resume(lab, '-e', `token=${SECRET}`);
    expect(refused.exitCode).toBe(6);
    expect(refused.stdout).toMatch(
      /“count \(two\)” on node00\d must run only once; it was started at .*outcome-unknown/,
    );
    expect(refused.stdout).toMatch(/If it was:\n.* --assume-done p0\.t0\n+If it was not:\n.* --repeat p0\.t0\n/);
    // The resume has waited for the interrupted job to end before it asked for a decision.
    for (const node of NODES) expect((await lab.exec(node, ['pgrep', '-f', 'echo told'])).stdout).toBe('');

    // --assume-done applies to all three hosts, and survives a later kill. On a host that was interrupted in the first
    // item, the second item had not begun, and runs now.
    const out = await killAtOutput(
      lab,
      `quorate resume ${(await newestRun(lab)).run} -e token=${SECRET} --assume-done count --json`,
      '"type":"task-started".*"name":"waits"',
    );
    expect(out).toMatch(/"type":"decided".*"decision":"done","how":"--assume-done"/);
    succeeded(await resume(lab, '-e', `token=${SECRET}`));
    const each = `one\ntwo\nlast ${SECRET.length} 2`;
    expect(await counts()).toEqual([each, each, each]);
    const found = await lab.exec('headnode', ['grep', '-rc', SECRET, RUNS]);
    expect(found).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('journal.jsonl:0') });
  });

  test('is prompted for at a terminal, as are the secret inputs', async () => {
    await lab.must('headnode', ['sh', '-c', 'cat > /root/once.yml'], ONCE);
    for (const node of NODES) await lab.must(node, ['rm', '-f', '/root/count']);
    const run = `quorate run /root/once.yml -e token=${SECRET} --limit node001 --json`;
    await killAtOutput(lab, run, '"type":"changing".*"item":"two"', IN_MID_COMMAND);
    const person = new Terminal(lab.name, 'headnode');
    const sees = (text: string) => person.waitFor(printed => printed.includes(text), text);
    try {
      for (const [said, exit] of [
        ['stop', 6],
        ['done', 0],
      ] as const) {
        person.answer('quorate resume; echo "status $?"');
        await sees('Resume it?');
        person.answer('yes');
        await sees('token');
        person.answer(SECRET);
        await sees('Was it completed? Type done, again or stop:');
        person.answer('perhaps');
        await sees('Was it completed? Type done, again or stop:');
        person.answer(said);
        expect(await sees('status ')).not.toContain(SECRET);
        await sees(`status ${exit}`);
      }
    } finally {
      person.close();
    }
    expect(await lab.must('node001', ['cat', '/root/count'])).toBe(`one\ntwo\nlast ${SECRET.length} 2`);
  });

  test('a resume does not repeat an interrupted restart, and runs its handler', async () => {
    const unit = '[Service]\nExecStart=/bin/sh -c "sleep infinity"\n';
    await lab.must('headnode', ['sh', '-c', 'cat > /run/systemd/system/tick.service'], unit);
    const begin = 'systemctl daemon-reload && systemctl restart tick && rm -f /root/told';
    await lab.must('headnode', ['sh', '-c', begin]);
    const starts = async () =>
      (await lab.must('headnode', ['journalctl', '--unit=tick', '--output=cat'])).match(/^Started /gm)?.length ?? 0;
    const before = await starts();
    await lab.must('headnode', ['sh', '-c', 'cat > /root/restart.yml'], RESTART);
    const at = '"type":"settling".*"name":"restart it"';
    await killAtOutput(lab, 'quorate run /root/restart.yml --json', at);
    succeeded(await resume(lab));
    expect(await starts()).toBe(before + 1);
    expect(await lab.must('headnode', ['cat', '/root/told'])).toBe('told');
  });

  test("if the journal's disk is full, the run stops before its next change", async () => {
    const full = `
- hosts: headnode
  tasks:
    - name: fill
      command: sh -c 'echo x >> /root/full; head -c 3000 /dev/zero | tr "\\\\0" x'
      register: filled
      loop: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20]
`;
    await lab.must('headnode', ['sh', '-c', 'cat > /root/full.yml'], full);
    await lab.must('headnode', ['sh', '-c', 'mkdir /mnt/q && mount -t tmpfs -o size=100k tmpfs /mnt/q']);
    const inState = (words: string) => lab.exec('headnode', ['sh', '-c', `QUORATE_STATE_DIR=/mnt/q quorate ${words}`]);
    const failed = await inState('run /root/full.yml');
    expect(failed.exitCode).toBe(4);
    expect(failed.stdout).toContain('journal-failed');
    // The full disk is also reported with a failure that seems to have another cause.
    await lab.exec('headnode', ['sh', '-c', 'head -c 1M /dev/zero > /mnt/q/filler']);
    await lab.must(
      'headnode',
      ['tee', '/root/fail.yml'],
      '- hosts: headnode\n  tasks:\n    - fail: { msg: no etcd }\n',
    );
    expect((await inState('run --check /root/fail.yml')).stdout).toMatch(
      /no etcd; the disk of headnode is full \(\/mnt\/q\), which may be the cause \[condition-not-met\] at \S+\n\nMake room on headnode first\. To see what is full:\n {2}df -h \/mnt\/q/,
    );
    await lab.must('headnode', ['rm', '/mnt/q/filler']);
    const done = Number(await lab.must('headnode', ['sh', '-c', 'wc -l < /root/full']));
    expect(done).toBeGreaterThan(2);
    expect(done).toBeLessThan(20);
    // The journal recorded each change before it was made.
    const announced = await lab.must('headnode', [
      'sh',
      '-c',
      `grep -c '"type":"changing"' /mnt/q/runs/*/journal.jsonl`,
    ]);
    expect(Number(announced)).toBe(done);

    await lab.must('headnode', ['mount', '-o', 'remount,size=10m', '/mnt/q']);
    succeeded(await inState('resume $(ls /mnt/q/runs) --assume-done fill'));
    expect(await lab.must('headnode', ['sh', '-c', 'wc -l < /root/full'])).toBe('20');
  });
});
