// A user's playbook is refused before its first change if it surely cannot be finished, and only then.
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { detailOf } from '../../src/cli/views.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { ioOf } from '../support/memory-cluster/io.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { said } from './maintenance/watch.ts';
import { TUNE, withHiddenEffects } from './proof/hidden-effects.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-own-unfinishable-'));
afterAll(() => rmSync(folder, { recursive: true }));

const RESTART = { systemd_service: { name: 'etcd', state: 'restarted' }, delegate_to: 'node003' };
const SCRIPT = { command: `${TUNE} harmless`, register: 'script' };
const ADDRESS = "{{ hostvars['node004'].adress }}";
const TYPO = { name: 'Use the address', copy: { dest: '/etc/peer', content: ADDRESS } };
const TAKEN_NAME = { etcdctl_member: { name: 'etcd2', peer_url: 'https://10.141.0.4:2380', state: 'learner' } };

async function runTasks(tasks, { platform = 'systemd', play = {}, ...options } = {}) {
  const cluster = await memoryCluster({ platform, voters: 3 });
  withHiddenEffects(cluster);
  return await runOn(cluster, `- ${JSON.stringify({ hosts: 'headnode', tasks, ...play })}\n`, {}, options);
}

function expectRefusal(run) {
  expect(said(run)).toContain('(unfinishable)');
  expect([run.outcome, run.events.filter(({ type }) => type === 'changing')]).toEqual(['refused', []]);
}

describe("a user's playbook is refused before its first change for", () => {
  test.each([
    ['a typo after a restart', [RESTART, TYPO]],
    ['a typo after a script, which cannot change a variable', [RESTART, SCRIPT, TYPO]],
    ['a typo after a called procedure', [{ include_procedure: 'remove-member', inputs: { node: 'node003' } }, TYPO]],
    ['a typo in the inputs of a procedure', [RESTART, { include_procedure: 'add-member', inputs: { node: ADDRESS } }]],
    ['a typo in a condition', [RESTART, { ping: {}, when: "hostvars['node004'].adress == ''" }]],
    ['a typo in a block that has only `always`', [{ block: [RESTART, TYPO], always: [{ ping: {} }] }]],
    ['a parameter of the wrong type', [RESTART, { pause: { seconds: "{{ hostvars['node004'].ansible_host }}" } }]],
    ['an assertion about the inventory', [RESTART, { assert: { that: 'groups.all | length > 100' } }]],
    ['a new member whose name is taken', [RESTART, TAKEN_NAME]],
  ])('%s', async (_, tasks) => expectRefusal(await runTasks(tasks)));

  test('a procedure that cannot begin after a removal that has left the role on its node', async () => {
    const tasks = [
      { etcdctl_member: { name: 'node003', state: 'absent' } },
      { include_procedure: 'add-member', inputs: { node: 'node004' } },
    ];
    expectRefusal(await runTasks(tasks, { platform: 'bcm' }));
  });

  test('a typo that only the last member meets, and the refusal names its place', async () => {
    const { delegate_to: _, ...restart } = RESTART;
    const tasks = [restart, { ...TYPO, when: "inventory_hostname == 'node001'" }];
    const run = await runTasks(tasks, { play: { hosts: 'etcd_members', serial: 1 } });
    expectRefusal(run);
    expect(said(run)).toMatch(/“Use the address” \(site.yml:1:\d+\) would fail: .*adress/);
  });
});

describe('a run finishes although its dry run fails', () => {
  const write = { copy: { dest: '/etc/flag', content: 'x' } };
  const read = { command: 'test -e /etc/flag', check_mode: false, changed_when: false, register: 'flag' };
  const useFact = { debug: { msg: '{{ hostvars[inventory_hostname].found }}' } };

  test.each([
    ['in a command that reads what a skipped task writes', [write, read]],
    ['in a wait with `until`', [write, { ...read, until: 'flag.rc == 0' }]],
    [
      'on a value that a skipped task changes',
      [write, { ...read, failed_when: false }, { set_fact: { rc: '{{ flag.rc }}' } }, { assert: { that: 'rc == 0' } }],
    ],
    ['in a block with a rescue', [{ block: [TYPO], rescue: [{ ping: {} }] }]],
    ['only in check mode', [{ ...TYPO, when: 'ansible_check_mode' }]],
    ['after a step that may end the play', [SCRIPT, { meta: 'end_play', when: 'script.rc == 0' }, TYPO]],
    ['with an error that may be ignored', [SCRIPT, { ...TYPO, ignore_errors: '{{ script.rc == 0 }}' }]],
    [
      'on a fact that a rescue sets',
      [{ block: [{ command: 'test -e /etc/flag' }], rescue: [{ set_fact: { found: 1 } }] }, useFact],
    ],
    [
      'on a variable that a skipped task adds to the inventory',
      [SCRIPT, { add_host: { name: 'node004', adress: 'x{{ script.rc }}' } }, TYPO],
    ],
  ])('%s', async (_, tasks) => expect(said(await runTasks([RESTART, ...tasks]))).toBe(''));

  test('in a handler that is not notified', async () => {
    const tasks = [RESTART, { ...SCRIPT, changed_when: 'script.rc == 7', notify: TYPO.name }];
    expect(said(await runTasks(tasks, { play: { handlers: [TYPO] } }))).toBe('');
  });

  test('on a local file that appears with a change', async () => {
    const file = join(folder, 'written');
    const at = ({ event }) => void (event?.type === 'changing' && writeFileSync(file, ''));
    expect(said(await runTasks([RESTART, { assert: { that: `'${file}' is file` } }], { at }))).toBe('');
  });
});

test.each([
  ['no member is changed before it', [SCRIPT, TYPO, RESTART], []],
  ['a script may have changed the members', [RESTART, SCRIPT, TAKEN_NAME], []],
  ['the user allows that', [RESTART, TYPO], ['unfinishable']],
])('a playbook with a failing task runs up to that task, and is not refused, if %s', async (_, tasks, allow) => {
  expect((await runTasks(tasks, { allow })).outcome).toBe('failed');
});

describe('a copy of a shipped playbook', () => {
  cpSync('playbooks', folder, { recursive: true });
  const textOf = name => readFileSync(`playbooks/${name}.yml`, 'utf8');

  async function runCopy(text, inputs, platform = 'systemd') {
    const path = join(folder, `copy-${text.length}.yml`);
    writeFileSync(path, text);
    return await runOn(await memoryCluster({ platform, voters: 3 }), path, inputs);
  }

  test.each([
    ['as it is', text => text],
    ['with another name for its snapshot', text => text.replace('Take a snapshot', 'Back up')],
  ])('is refused like the original, %s', async (_, edit) => {
    const tasks = join(folder, 'stop-early.yml');
    writeFileSync(tasks, "- meta: end_play\n  when: node == 'node003'\n");
    expectRefusal(await runCopy(edit(textOf('rolling-restart')), { tasks }));
  });

  test.each(['bcm', 'systemd', 'kubeadm'])('is refused for a typo in an added task on %s', async platform => {
    const text = `${textOf('remove-member')}    - ${JSON.stringify(TYPO)}\n`;
    expectRefusal(await runCopy(text, { node: 'node003' }, platform));
  });

  test('is shown in the same phases, and as briefly', async () => {
    const text = `# Our copy\n${textOf('rolling-restart')}`;
    const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
    const phasesOf = ({ events }) => events.filter(({ type }) => type === 'task-started').map(({ phase }) => phase);
    expect(phasesOf(await runCopy(text, {}))).toEqual(phasesOf(await runOn(cluster, 'rolling-restart')));
    const loaded = { plan: { source: { name: '/srv/restart.yml', text } }, inputs: { values: {} }, inventory: {} };
    expect(detailOf(ioOf(cluster.clock), {}, loaded).brief).toEqual({ playbook: 'restart', givenInputs: [] });
  });
});
