// In a real run, a task with `check_mode: true` has a known result, and the tasks that use it run.

import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { change, failing, playOf, since } from './scenes.ts';
import { type State, trial } from './trial.ts';

const START: State = { changes: [], questions: [], journal: [] };
const HELD = change('held', { check_mode: true, register: 'held' });

test('a command is skipped with the fields that Ansible gives it, and notifies no handler', async () => {
  const held = { ...HELD, notify: 'restart', changed_when: true, failed_when: true };
  const run = await trial(await playOf([held], { handlers: [change('restart')] }));
  expect([run.end.outcome, run.changes]).toEqual(['done', []]);
  expect(run.journal.findLast(({ type }) => type === 'ended')).toMatchObject({
    status: 'skipped',
    result: { changed: false, skipped: true, rc: 0, stdout: '', msg: 'Command would have run if not in check mode' },
  });
});

test.each([false, true])('a resume has the result of a skipped command too, with no_log: %s', async no_log => {
  const use = change('use', { when: "held is skipped and held.stdout == ''" });
  const plan = await playOf([{ ...HELD, no_log }, change('gate'), use]);
  const failed = await trial(plan, undefined, failing(/gate/));
  expect(since(START, await trial(plan, failed))).toBe('gate use');
});

test.each([
  ['command: { cmd: touch /srv/new, creates: /srv/new }', 'held is changed and held is not skipped and held.rc == 0'],
  ['shell: { cmd: touch /srv/new, creates: /etc }', 'held is not changed and held is not skipped'],
  ['raw: touch /srv/new', 'held is skipped and held.rc is not defined'],
  ['systemd_service: { name: etcd, state: stopped }', "held is changed and held.status.ActiveState == 'active'"],
  ['file: { path: /srv/new, state: directory }', "held is changed and held.state == 'absent'"],
  ['copy: { dest: /srv/new, content: x }', "held.dest == '/srv/new' and held.checksum is not defined"],
])('after `%s`, it holds that %s', async (module, condition) => {
  const playbook = `- hosts: node001
  tasks:
    - { ${module}, check_mode: true, register: held }
    - assert: { that: "${condition}" }
    - fail: { msg: reached }
      when: held is defined and (${condition})
`;
  const { error } = await runOn(await memoryCluster({ voters: 1 }), playbook, {});
  expect(error?.message).toBe('reached');
});

test('a task fails if it uses a field that only the change would supply', async () => {
  const playbook = `- hosts: node001
  tasks:
    - { copy: { dest: /srv/new, content: x }, check_mode: true, register: held }
    - debug: { msg: "{{ held.checksum }}" }
`;
  const { error } = await runOn(await memoryCluster({ voters: 1 }), playbook, {});
  expect(error?.message).toContain('checksum');
});
