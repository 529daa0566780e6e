// A person at a terminal of 80 × 24 loses the connection during an extension, and later reinstalls a node.
import { expect, onTestFinished, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { memberList, newestRun } from '../../../support/runs.ts';
import { Terminal } from '../../../support/terminal.ts';

const NODES = ['node001', 'node002', 'node003'];
const REINSTALL = 'quorate run replace-online-member -e node=node003 -e stable_for=1';

describeOnLab('at a terminal', () => {
  const lab = withChain('e2e-terminal', '--nodes', '3', '--members', '1');
  const bootId = () => lab.must('node003', ['cat', '/proc/sys/kernel/random/boot_id']);
  const follow = () => lab.exec('headnode', ['quorate', 'runs', 'show', 'last', '--follow']);

  /** Types a command at a new terminal, and waits for its question. */
  async function askedBy(command: string) {
    const person = new Terminal(lab.name, 'headnode', 'columns 80 rows 24');
    onTestFinished(() => person.close());
    const sees = (pattern: RegExp) => person.waitFor(text => pattern.test(text), String(pattern), 400_000);
    await person.type('echo $PPID > /root/terminal.pid');
    person.answer(command);
    return { person, sees, screen: await sees(/Type yes or no:|\]# $/) };
  }

  test('a confirmed extension ends with three voters, although the terminal is closed', async () => {
    const { person, sees } = await askedBy('quorate run extend-to-three -e nodes=node001..node003 -e stable_for=1');
    person.answer('yes');
    await sees(/Step 5 of 11/);
    await lab.must('headnode', ['sh', '-c', 'kill -KILL "$(cat /root/terminal.pid)"']);

    const { stdout: status } = await lab.exec('headnode', ['quorate', 'status']);
    expect(status).toMatch(/it has reached step \d+ of 11.*--follow.*to stop it .*: kill \d+/s);
    expect(status).not.toContain('quorate run ');
    expect(await follow()).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('step 11 of 11') });
    expect(await memberList(lab, 'node001')).toEqual(NODES);
  });

  test('a reinstallation asks one question that names the wipe, and its repetition does not wipe again', async () => {
    const before = await bootId();
    const first = await askedBy(REINSTALL);
    expect(first.screen).toMatch(/Go ahead with these \d steps to remove node003 and wipe its disks\? Type/);
    expect(first.screen).not.toContain('has reinstalled');
    first.person.answer('yes');
    await first.sees(/node003 is (being installed|booting into the installer).*, at most 1h/);
    first.person.answer('\u0003');
    await first.sees(/Stopping once this is done: Reinstall node003.*Interrupted after.*\]# $/s);
    const after = await bootId();
    expect(after).not.toBe(before);

    const second = await askedBy(REINSTALL);
    expect(second.screen).toMatch(/Go ahead with these \d steps\? Type/);
    second.person.answer('yes');
    expect(await follow()).toMatchObject({ exitCode: 0 });
    expect(await bootId()).toBe(after);
    expect(await memberList(lab, 'node001')).toEqual(NODES);
  });

  test('the prompt of a second reinstallation mentions the first, and `resume --yes` cannot override a no', async () => {
    const { person, sees, screen } = await askedBy(REINSTALL);
    expect(screen).toMatch(/quorate has reinstalled node003 before.*remove node003 and wipe its disks/s);
    person.answer('no');
    await sees(/Not confirmed.*\]# $/s);
    expect(await lab.exec('headnode', ['quorate', 'resume', '--yes'])).toMatchObject({ exitCode: 2 });
    expect(await newestRun(lab)).toMatchObject({ outcome: 'interrupted' });
  });

  test('a reinstallation needs the boot ID even with --yes', async () => {
    expect((await askedBy(`${REINSTALL} --yes`)).screen).toMatch(/nothing was changed.*-e boot=/s);
  });
});
