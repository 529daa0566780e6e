// The drop-ins of test/playbook-tests have the same outcome with real programs as in memory. Three stand for the
// others, unless QUORATE_DROP_INS=all.

import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { labWatch } from '../../../../src/playbook-tests/lab-watch.ts';
import { playTrial } from '../../../../src/playbook-tests/trial.ts';
import { untilServing } from '../../../../src/stage/by-hand.ts';
import { nodesUpTo } from '../../../../src/stage/stage.ts';
import { dropIns, expectationsOf, playbookWith } from '../../../playbook-tests/drop-ins.ts';
import { withCheckpoint } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { labStage } from '../../../support/stage/lab-stage.ts';

const NODES = nodesUpTo(3);
const PLAYBOOK = '/root/site.yml';
const SAMPLE = ['an ExecStart that replaces the first', 'a read-only file system', 'a flag and its variable'];
const chosen = dropIns.filter(({ name }) => process.env.QUORATE_DROP_INS === 'all' || SAMPLE.includes(name));

describeOnLab('drop-ins for the unit of etcd', () => {
  const lab = withCheckpoint('e2e-units', ['--platform', 'systemd', '--nodes', '3', '--members', '3']);

  test.each(chosen)('have the same outcome with real programs as on the in-memory cluster: $name', async dropIn => {
    const stage = await labStage(lab);
    await untilServing(stage, NODES);
    await stage.writeFile('headnode', PLAYBOOK, playbookWith(dropIn));
    const written = { name: dropIn.name, run: { playbook: PLAYBOOK }, ...parse(expectationsOf(dropIn)) };
    const testCase = { test: written, playbook: PLAYBOOK, platform: 'systemd', members: 3, nodes: NODES } as const;
    const { problems } = await playTrial(stage, labWatch(stage, NODES), testCase);
    expect(problems.length === 0, JSON.stringify(problems)).toBe(dropIn.passes === true);
  });

  test('a failed `become` is reported as the cause of the failure', async () => {
    const stage = await labStage(lab);
    await stage.writeFile('headnode', PLAYBOOK, '- hosts: etcd_members\n  become: true\n  tasks: [ping: ]\n');
    expect(await stage.run(PLAYBOOK)).toMatchObject({ exitCode: 0 });
    for (const node of NODES) await lab.must(node, ['rm', '/usr/bin/sudo']);
    const { events, said } = await stage.run(PLAYBOOK);
    expect(events.at(-1)).toMatchObject({ error: { code: 'become-failed' } });
    expect(said).toContain('there is no sudo on node001');
  });
});
