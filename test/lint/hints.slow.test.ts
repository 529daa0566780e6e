// Following a hint about etcd or BCM leads to a playbook that lint passes, and that runs on the in-memory cluster.
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { validators } from '../../src/generated/validators.js';
import { procedureCodes } from '../../src/lint/procedure/findings.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { modules } from '../../src/modules/index.ts';
import { lintTexts } from '../support/lint-world.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

const VOTERS = 'kube-default-etcd';
const LEARNERS = `${VOTERS}-learners`;
const COPY = '/cm/shared/etcd-backups/node003/etcd';
const JOINS = [{ name: 'etcd::host', options_present: ['--initial-cluster-state=existing'] }];

const overlays = (...edits: object[]) => ({ cmsh_overlay: { overlays: edits } });
const startWith = (more: object) =>
  overlays({ name: LEARNERS, clone_from: VOTERS, priority: 510, nodes: ['node004'], ...more });
const addAt = (peer_url: string) => ({ etcdctl_member: { name: 'node004', peer_url, state: 'learner' } });
const unit = (state: string, node: string) => ({ systemd_service: { name: 'etcd', state }, delegate_to: node });
const rsync = (src: string, dest: string, marker?: string) => ({
  rsync_dir: { src, dest, marker },
  delegate_to: 'node003',
});

/** The cluster has three voters. These tasks add node004, and remove, stop or copy node003. */
const TASKS: Readonly<Record<string, object>> = {
  snapshot: { etcd_snapshot: {} },
  snapshotOfLearner: { etcd_snapshot: { member: 'node004' } },
  snapshotToTmp: { etcd_snapshot: { directory: '/tmp/etcd' } },
  snapshotToShare: { etcd_snapshot: { directory: '/cm/shared/backup/etcd' } },
  health: { etcd_health: {} },
  site: { etcd_site: {}, register: 'site' },
  add: addAt('https://10.141.0.4:2380'),
  addAtClientPort: addAt('https://10.141.0.4:2379'),
  addFromSite: addAt('{{ site.peer_urls.node004 }}'),
  addIgnored: { ...addAt('https://10.141.0.4:2380'), ignore_errors: true },
  addVoter: { command: 'etcdctl member add node004 --peer-urls=https://10.141.0.4:2380' },
  start: startWith({ roles: JOINS }),
  startWithoutOption: startWith({}),
  startWithLowPriority: startWith({ roles: JOINS, priority: 400 }),
  sync: { wait_for_learner: { name: 'node004' } },
  promote: { etcdctl_member: { name: 'node004', state: 'voter' } },
  move: overlays({ name: LEARNERS, nodes_absent: ['node004'] }, { name: VOTERS, nodes_present: ['node004'] }),
  moveExactly: overlays({ name: LEARNERS, nodes_absent: ['node004'] }, { name: VOTERS, nodes: ['node004'] }),
  leave: overlays({ name: VOTERS, nodes_absent: ['node003'] }),
  rejoin: overlays({ name: VOTERS, nodes_present: ['node003'] }),
  rejoinAllowed: { ...overlays({ name: VOTERS, nodes_present: ['node003'] }), allow: ['voters-down'] },
  awaitStop: { systemd_check: { unit: 'etcd', state: 'inactive' }, delegate_to: 'node003' },
  awaitStopHere: { systemd_check: { unit: 'etcd', state: 'inactive' } },
  remove: { etcdctl_member: { name: 'node003', state: 'absent' } },
  save: rsync('/var/lib/etcd', COPY, 'write'),
  saveUnmarked: rsync('/var/lib/etcd', COPY),
  stop: unit('stopped', 'node003'),
  stopWithPdsh: { command: 'pdsh -w node003 systemctl stop etcd' },
  startAgain: unit('started', 'node003'),
  stopOther: unit('stopped', 'node002'),
  startOther: unit('started', 'node002'),
};

const ADDITION = 'snapshot add snapshot start sync promote move';

/** A code, words of its hint, and the tasks. Following the hint deletes those with `-`, and adds those with `+`. */
const CASES = [
  ['missing-snapshot', '`etcd_snapshot` twice', '+snapshot add +snapshot start sync promote move'],
  ['missing-snapshot', 'right before this task', 'snapshot add +snapshot start sync promote move'],
  ['missing-snapshot', 'before the first change', '+snapshot leave awaitStop remove'],
  ['late-snapshot', 'before the change too', '+snapshot add snapshot start sync promote move'],
  ['learner-snapshot', 'without `member`', 'snapshot add -snapshotOfLearner +snapshot start sync promote move'],
  ['unwatched-promotion', 'add `wait_for_learner`', 'snapshot add snapshot start +sync promote move'],
  ['overlay-left', 'with one `cmsh_overlay`', 'snapshot add snapshot start sync promote +move'],
  ['ignored-failure', 'remove this', 'snapshot -addIgnored +add snapshot start sync promote move'],
  ['voter-added', 'as a learner', 'snapshot -addVoter +add snapshot start +sync +promote move'],
  ['wrong-peer-url', '`etcd_site`', 'snapshot -addAtClientPort +site +addFromSite snapshot start sync promote move'],
  ['unprepared-start', 'options_present', 'snapshot add snapshot -startWithoutOption +start sync promote move'],
  ['unsafe-overlay', 'priority: 510', 'snapshot add snapshot -startWithLowPriority +start sync promote move'],
  ['unsafe-overlay', '`nodes_present`', 'snapshot add snapshot start sync promote -moveExactly +move'],
  ['unfinished-procedure', '`state: voter`', 'snapshot add snapshot start sync move +sync +promote'],
  ['unfinished-procedure', '`nodes_absent`', 'snapshot +leave remove'],
  ['unfinished-procedure', '`nodes_absent`', 'snapshot remove +leave'],
  ['unverified-change', '`etcd_health`', `${ADDITION} +health remove leave`],
  [
    'removed-before-added',
    'the new member first',
    `snapshot health -remove -leave -health ${ADDITION} +health +remove +leave`,
  ],
  ['impossible-step', 'start node003 before', 'stop +startAgain health -startAgain'],
  ['refused-change', 'start node003 again', 'health stop +startAgain +health stopOther -startAgain startOther'],
  ['refused-change', '--allow voters-down', 'leave awaitStop save snapshot -rejoin +rejoinAllowed'],
  ['refused-change', 'before this task, and run it', 'leave awaitStop save -rejoin +snapshot +rejoinAllowed'],
  ['live-data', '`state: inactive`', 'snapshot leave +awaitStop save remove'],
  ['unchecked-delete', 'marker: write', 'snapshot leave awaitStop -saveUnmarked +save remove'],
  ['unusable-copy', '/cm/shared/backup/etcd', '-snapshotToTmp +snapshotToShare'],
  ['wrong-node', 'delegate_to: "node003"', 'snapshot leave -awaitStopHere +awaitStop remove'],
  ['unguarded-stop', '`systemd_service` with `delegate_to`', '-stopWithPdsh +stop startAgain'],
];

function playbookOf(names: string, leftOut: '+' | '-'): string {
  const kept = names.split(' ').filter(name => !name.startsWith(leftOut));
  const tasks = kept.map(name => TASKS[name.replace(/^[+-]/, '')]);
  const shrinks = names.includes('remove') && !names.includes('promote');
  return stringify([{ hosts: 'headnode', lowers_fault_tolerance: shrinks, tasks }], { aliasDuplicateObjects: false });
}

const world = { modules: new Map(modules.map(module => [module.name, module])), validators };
const findingsIn = (playbook: string) => lintTexts({ 'site.yml': playbook }, world);

/** Runs a playbook with the risks that a finding names. */
async function expectToRun(playbook: string, advice = '') {
  const allow = [...advice.matchAll(/--allow ([\w-]+)/g)].map(([, risk]) => risk);
  const { events, outcome } = await runOn(await memoryCluster({ voters: 3 }), playbook, {}, { allow });
  expect(outcome, events.findLast(event => event.type === 'run-ended')?.error?.message).toBe('done');
}

test.each(CASES)(
  'following the hint of %s, "%s", gives a playbook that passes lint and runs (%s)',
  async (code, words, tasks) => {
    const finding = (await findingsIn(playbookOf(tasks, '+'))).find(one => one.code === code);
    expect(finding?.hint).toContain(words);
    const corrected = playbookOf(tasks, '-');
    expect((await findingsIn(corrected)).map(({ message }) => message)).toEqual([]);
    await expectToRun(corrected, finding?.hint?.split('or use the shipped playbook')[0]);
  },
);

test('every lint check of procedures has a test case for its hint', () => {
  expect(CASES.map(([code]) => code)).toEqual(expect.arrayContaining([...procedureCodes]));
});

test.each(['add start sync promote move', 'leave awaitStop save rejoin'])(
  'a playbook runs unchanged with the --allow that its warnings name: %s',
  async tasks => {
    const playbook = playbookOf(tasks, '+');
    const findings = await findingsIn(playbook);
    expect(new Set(findings.map(({ severity }) => severity))).toEqual(new Set(['warning']));
    await expectToRun(playbook, findings.map(({ message }) => message).join());
  },
);

test('parallel-change: the play runs with `serial: 1`', async () => {
  const tasks = [unit('stopped', ''), unit('started', '')].map(({ systemd_service }) => ({ systemd_service }));
  const play = { hosts: 'node002,node003', tasks };
  const [finding] = await findingsIn(stringify([play]));
  expect(finding?.hint).toContain('`serial: 1` to the play, and an `etcd_health` task after etcd is started again');
  const corrected = stringify([{ ...play, serial: 1, tasks: [...tasks, TASKS.health] }]);
  expect(await findingsIn(corrected)).toEqual([]);
  await expectToRun(corrected);
});

test('the `delegate_to` of a hint can be pasted', async () => {
  const tasks = [overlays({ name: VOTERS, nodes_absent: ['{{ node }}'] }), TASKS.awaitStopHere];
  const findings = await findingsIn(stringify([{ hosts: 'headnode', params: { node: { type: 'node' } }, tasks }]));
  const [, yaml = ''] = findings.find(({ code }) => code === 'wrong-node')?.hint?.split('`') ?? [];
  expect(parse(yaml)).toEqual({ delegate_to: '{{ node }}' });
});

test('the refusal of the task that brings a voter back says how to run it', async () => {
  const { events } = await runOn(
    await memoryCluster({ voters: 3 }),
    playbookOf('leave awaitStop snapshot rejoin', '+'),
  );
  expect(events.findLast(event => event.type === 'run-ended')?.error?.hint).toContain('--allow voters-down');
});
