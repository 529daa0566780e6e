// A failure of the dry run refuses the run only if no skipped change can prevent it. Otherwise the user is told.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said } from '../maintenance/watch.ts';
import { TUNE, withHiddenEffects } from '../proof/hidden-effects.ts';

const on = (host, task) => ({ ...task, delegate_to: host });
const SNAPSHOT = { etcd_snapshot: { directory: '/root/snapshots' } };
const RESTART = on('node003', { systemd_service: { name: 'etcd', state: 'restarted' } });
const SCRIPT = { name: 'Prepare', command: `${TUNE} harmless` };
const MISTYPED = {
  name: 'Move',
  cmsh_overlay: { overlays: [{ name: 'kube-default-ectd', nodes_present: ['node004'] }] },
};
const copyOf = src => on('node003', { rsync_dir: { src, dest: '/srv/copy' } });
const addAt = peer_url => ({ etcdctl_member: { name: 'node004', peer_url, state: 'learner' } });

async function runTasks(tasks, { platform = 'bcm', handlers = [], ...options } = {}) {
  const cluster = await memoryCluster({ platform, voters: 3 });
  withHiddenEffects(cluster);
  return await runOn(cluster, `- ${JSON.stringify({ hosts: 'headnode', tasks, handlers })}\n`, {}, options);
}

const hasChanged = ({ events }) => events.some(({ type }) => type === 'changing');
const doubtsOf = ({ events }) =>
  events.filter(({ type, message }) => type === 'warning' && /may fail|incomplete/.test(message));

describe('a run fails before any change if the playbook has', () => {
  test.each([
    ['a mistyped overlay', MISTYPED, 'no configuration overlay kube-default-ectd'],
    [
      'the promotion of no member, even with retries',
      { etcdctl_member: { name: 'node', state: 'voter' }, retries: 5 },
      'node is not a member',
    ],
    ["a peer URL with the head node's address", addAt('https://10.141.255.254:2380'), 'could not join'],
    ['a peer URL without TLS', addAt('http://10.141.0.4:2380'), 'could not join'],
    ['a copy of the data without a marker', copyOf('/var/lib/etcd'), 'needs a marker'],
    ['a mistyped unit', on('node003', { systemd_check: { unit: 'ectd' } }), 'no unit ectd'],
    ['a wait on the wrong host', { systemd_check: { unit: 'etcd.service' } }, 'headnode has no unit'],
    [
      'a wait for a stop that never comes',
      on('node002', { systemd_check: { unit: 'etcd', state: 'inactive' } }),
      'no earlier task stops it',
    ],
  ])('%s', async (_, task, cause) => {
    const run = await runTasks([SNAPSHOT, RESTART, task]);
    expect([run.outcome, hasChanged(run), said(run)]).toEqual(['refused', false, expect.stringContaining(cause)]);
  });

  test.each(MACHINES)("a peer URL with the clients' port, on %s", async platform => {
    const run = await runTasks([SNAPSHOT, addAt('https://10.141.0.4:2379')], { platform });
    expect([hasChanged(run), said(run)]).toEqual([false, expect.stringContaining('could not join')]);
  });
});

test('a run does not mention a failure of its dry run that a skipped change is known to prevent', async () => {
  const prepare = [{ directory: { path: '/srv/new' } }, { copy: { dest: '/srv/new/file', content: 'x' } }];
  const run = await runTasks([RESTART, ...prepare.map(task => on('node003', task)), copyOf('/srv/new')]);
  expect([said(run), doubtsOf(run)]).toEqual(['', []]);
});

test.each([
  ['ignore_errors', { ...MISTYPED, ignore_errors: true }],
  ['failed_when', { ...MISTYPED, failed_when: false }],
  ['a rescue', { block: [MISTYPED], rescue: [{ ping: {} }] }],
  [
    'an earlier end of the play',
    { block: [{ stat: { path: '/tmp' }, register: 'tmp' }, { meta: 'end_play', when: 'tmp.stat.exists' }, MISTYPED] },
  ],
])('a playbook with a mistyped task is not refused if %s handles or prevents the failure', async (_, task) => {
  expect(said(await runTasks([RESTART, task]))).toBe('');
});

test.each([
  ['a script', SCRIPT],
  ['a pause', { name: 'Prepare', pause: { seconds: 1 } }],
])('after %s, a run shows the failure of its dry run directly above the confirmation prompt', async (_, task) => {
  const events = [];
  let shownLast = '';
  const ask = async () => {
    shownLast = events.at(-1).message;
    return false;
  };
  const run = await runTasks([task, RESTART, MISTYPED], {
    prompts: { ask },
    at: ({ event }) => void (event && events.push(event)),
  });
  expect(shownLast).toMatch(/“Move” may fail, unless .*“Prepare”.*kube-default-ectd/);
  expect(hasChanged(run)).toBe(false);
});

describe('a playbook that calls a procedure whose preconditions fail', () => {
  const tasks = [SCRIPT, { include_procedure: 'migrate-member', inputs: { from: 'node003', to: 'node002' } }];

  test('fails without a prompt, because no member would be lost', async () => {
    const run = await runTasks(tasks, { prompts: { ask: async () => false } });
    expect([run.outcome, run.error.message]).toEqual(['failed', expect.stringContaining('already a voter')]);
  });

  test('only warns with --yes', async () => {
    const run = await runTasks(tasks);
    expect([hasChanged(run), doubtsOf(run)[0].message]).toEqual([true, expect.stringContaining('already a voter')]);
  });
});
