// Two head nodes: which one takes changes, and what becomes of a run whose head node fails.
import { expect, test } from 'vitest';
import { describeOnLab, succeeded, withLab } from '../../support/lab.ts';
import { disturb, until } from '../../support/runs.ts';

const EXTEND = 'extend-to-three -e nodes=node001,node002,node003 -e stable_for=1'.split(' ');

describeOnLab('two head nodes', () => {
  const lab = withLab('e2e-heads', '--head-nodes', '2', '--nodes', '3', '--members', '1');
  const onSecond = (...words: string[]) => lab.exec('headnode2', ['quorate', ...words]);
  const advice = async () => JSON.parse((await onSecond('status', '--json')).stdout).advice.command;

  test('the passive one takes no changes, and says where to make them', async () => {
    const refused = await onSecond('run', ...EXTEND, '--yes');
    expect(refused.exitCode).toBe(3);
    expect(refused.stderr).toContain(
      'headnode2 is the passive head node; BCM accepts changes only on the active one, headnode',
    );
    expect(refused.stderr).toContain('ssh headnode');
    expect(await advice()).toMatch(/^ssh -t headnode 'quorate run extend-to-three /);
    // As with BCM, what it does not mount it does not see.
    expect((await lab.exec('headnode2', ['ls', '/cm/shared'])).stdout).toBe('');
  });

  test('what the failure of one interrupts is resumed on the other, and loses no write', async () => {
    succeeded(await lab.lab('writer', 'start'));
    const { happened } = await disturb(
      lab,
      ['quorate', 'run', ...EXTEND, '--yes', '--json'],
      event => event.type === 'changing' && event.where.name.startsWith('Start node'),
      () => lab.lab('fault', 'power-off', 'headnode'),
    );
    expect(happened).toBe(true);
    expect(await advice()).toBe('cmha makeactive');
    await lab.must('headnode2', ['cmha', 'makeactive']);
    // Until its lock was not renewed for ten seconds the run may still go on, as far as this head node can see.
    await until('the run is seen to be over', async () => (await advice()) !== null);
    const command = await advice();
    expect(command).toMatch(/^quorate resume \S+-extend-to-three-\S+$/);
    const resumed = succeeded(await onSecond(...command.split(' ').slice(1), '--yes'));
    expect(resumed.stdout).toContain('3 voters, 0 learners; quorum 2; fault tolerance 1');
    const written = JSON.parse(succeeded(await lab.lab('writer', 'check', '--json')).stdout);
    expect(written).toMatchObject({ lost: 0, hashesEqual: true });
    expect(await advice()).toBe(null);
  });

  test('one that comes back is the passive one', async () => {
    succeeded(await lab.lab('fault', 'power-on', 'headnode'));
    const refused = await lab.exec('headnode', ['quorate', 'run', ...EXTEND, '--yes']);
    expect(refused.stderr).toContain('headnode is the passive head node');
    expect((await lab.exec('headnode', ['quorate', 'resume'])).stderr).toContain('ssh headnode2');
  });
});
