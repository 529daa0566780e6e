// Simulates a kill at every point of a playbook. Shipped playbooks must always reach the same final state. For other
// playbooks, the report must say where and why they do not.
import { describe, expect, test } from 'vitest';
import type { SimulationFinding, SimulationReport } from '../../../../src/core/simulation.ts';
import type { Json } from '../../../../src/core/value.ts';
import { simulationExitCode } from '../../../../src/runner/exit-code.ts';
import { CachingConnections } from '../../../../src/runner/recovery/simulation/caching-connections.ts';
import type { SimulateOptions } from '../../../../src/runner/recovery/simulation/simulate.ts';
import { run } from '../../../../src/runner/run.ts';
import { simulate } from '../../../../src/runner/simulate.ts';
import { checkOn } from '../../../support/memory-cluster/runs.ts';
import { clusterOf, type StateName } from '../../../support/memory-cluster/states.ts';
import { fixedTest, shareOf } from '../../../support/sweeps.ts';

async function simulated(
  playbook: string,
  state: StateName,
  inputs: Readonly<Record<string, Json>> = {},
  chains?: SimulateOptions['chains'],
): Promise<SimulationReport & { readonly askedAgain: readonly string[] }> {
  const { plan, deps, commands: asked } = await checkOn(await clusterOf(state), playbook, inputs);
  const remembered = new CachingConnections(deps);
  const { outcome } = await run(plan, remembered.filledBy(deps));
  expect(outcome).toBe('done');
  const before = asked.length;
  const how = { stopwatch: () => 0, ...(chains ? { chains } : {}) };
  const report = await simulate(plan, deps, remembered, how);
  await remembered.close();
  if (!report) throw new Error('it was stopped');
  return { ...report, askedAgain: asked.slice(before) };
}

/** One play on the head node, for a cluster of node001. */
const custom = (...tasks: string[]) =>
  simulated(['- hosts: headnode', '  tasks:', ...tasks.map(task => task.replace(/^/gm, '    ')), ''].join('\n'), 'one');

const LEARNER = '{ name: node002, peer_url: "https://10.141.0.2:2380", state: learner }';
const ADD = `- name: add\n  etcdctl_member: ${LEARNER}`;
const SNAPSHOT = '- name: snapshot\n  etcd_snapshot: {}';
const JOINS = '{ name: Etcd::Host, options_present: [--initial-cluster-state=existing] }';
const START = `- name: start\n  cmsh_overlay: { overlays: [{ name: kube-default-etcd, nodes_present: [node002], roles: [${JOINS}] }] }`;

/** The differences, each with the kill points and tasks of the first run that showed it. */
const told = (findings: readonly SimulationFinding[]) =>
  findings.map(({ kind, message, killed: [chain = []] }) => [
    kind,
    message,
    chain.map(({ moment, where }) => `${moment} ${where?.name ?? ''}`).join(', '),
  ]);

describe('shipped playbooks', () => {
  const cases: [string, StateName, Record<string, Json>, number][] = [
    ['extend-to-three', 'one', { nodes: ['node001', 'node002', 'node003'] }, 60],
    ['add-member', 'two', { node: 'node003' }, 35],
    ['remove-member', 'three', { node: 'node003' }, 20],
    ['migrate-member', 'three', { from: 'node001', to: 'node004' }, 50],
    ['backup-member', 'three', { node: 'node003' }, 15],
    ['move-leader', 'three', { away_from: 'node001' }, 8],
    ['snapshot', 'three', {}, 4],
    ['verify', 'three', {}, 7],
    ['preflight', 'three', {}, 20],
    ['replace-failed-member', 'three, one failed', { node: 'node003', replacement: 'node004' }, 50],
    ['cancel-add', 'two and a learner', { node: 'node003' }, 20],
    ['replace-online-member', 'three', { node: 'node003', boot: '00000000-0000-0000-0000-000000000003' }, 50],
  ];
  const sample = shareOf(cases, { every: 3, turn: 2 });

  test.each(sample)(
    '%s reaches the same final state after any kill, without querying a host again',
    async (name, state, inputs, states) => {
      const report = await simulated(name, state, inputs);
      expect(told(report.findings)).toEqual([]);
      expect(told(report.anew)).toEqual([]);
      expect([report.asks, report.undecided, report.askedAgain]).toEqual([[], 0, []]);
      expect(report.states).toBeGreaterThanOrEqual(states);
      expect(report.boundaries).toBeGreaterThan(report.states);
    },
  );

  fixedTest('add-member survives chains of random kills, and the same seed gives the same chains', async () => {
    const walk = () => simulated('add-member', 'two', { node: 'node003' }, { kills: 300, seed: 7 });
    const [one, two] = [await walk(), await walk()];
    expect(told(one.findings)).toEqual([]);
    expect(one.chains).toMatchObject({ seed: 7, kills: 300, longest: 15 });
    expect(one.chains?.states).toBeGreaterThan(one.states);
    expect(two.chains).toEqual(one.chains);
  });
});

describe('the simulation of kills', () => {
  fixedTest(
    'reports the prompt for a non-repeatable command, and the failure of a task that needs its lost output',
    async () => {
      const { asks, findings } = await custom(
        '- name: set up\n  command: /opt/setup --once\n  register: out',
        '- name: say\n  debug: { msg: "{{ out.stdout }}" }',
      );
      expect(asks.map(({ moment, where }) => [moment, where?.name])).toEqual([
        ['announced', 'set up'],
        ['made', 'set up'],
      ]);
      expect(told(findings)).toEqual([['stops', expect.stringMatching(/^say: .*stdout/), 'made set up']]);
      expect(findings[0]).toMatchObject({ outcome: 'failed' });
    },
  );

  fixedTest('reports no prompt for a command with `creates` once it has run', async () => {
    const { asks, findings } = await custom(
      '- name: set up\n  command: { cmd: /opt/setup --once, creates: /opt/made }\n  register: out',
      '- name: say\n  debug: { msg: "{{ out.stdout }}" }',
    );
    expect(asks.map(({ moment }) => moment)).toEqual(['announced']);
    expect(findings).toEqual([]);
  });

  fixedTest('finds a member that a `repeatable` command would add twice', async () => {
    const { findings } = await custom(
      '- name: add\n  command: { cmd: "etcdctl member add node002 --peer-urls=https://10.141.0.2:2380 --learner", repeatable: true }',
    );
    expect(told(findings)).toEqual([['twice', expect.stringMatching(/: add-learner /), 'made add']]);
  });

  const looksAgain = '- name: look\n  etcd_status: {}\n  no_log: true\n  register: seen';
  const unlessThere = '\n  when: "\'https://10.141.0.2:2380\' not in seen.peer_urls"';

  fixedTest("finds tasks that a resume would skip because it sees the run's own change", async () => {
    const { findings, anew } = await custom(
      looksAgain,
      `${SNAPSHOT}`,
      `${ADD}${unlessThere}`,
      `- command: /opt/more${unlessThere}`,
    );
    expect(told(findings)).toEqual([['missing', expect.stringMatching(/: \/opt\/more$/), 'made add']]);
    expect(findings[0]?.killed.map(([point]) => [point?.moment, point?.where?.name])).toEqual([
      ['made', 'add'],
      ['ended', 'add'],
      ['announced', 'command'],
    ]);
    expect(anew).toEqual([]);
  });

  fixedTest('finds a resume that a guard would refuse', async () => {
    const { findings } = await custom(looksAgain, `${ADD}${unlessThere}`, `${SNAPSHOT}${unlessThere}`, START);
    expect(told(findings)).toMatchObject([['stops', expect.stringMatching(/^start: .*no snapshot/), 'made add']]);
    expect(findings[0]).toMatchObject({ outcome: 'refused', hint: expect.stringContaining('etcd_snapshot') });
  });

  fixedTest('finds a playbook that can be resumed, but ends differently if it is run again', async () => {
    const { findings, anew } = await custom(
      '- name: look\n  etcd_status: {}\n  register: seen',
      SNAPSHOT,
      `${ADD}${unlessThere}`,
      `${SNAPSHOT}${unlessThere}`,
      `${START}${unlessThere}`,
    );
    expect(findings).toEqual([]);
    expect(told(anew)).toEqual([
      [
        'other end',
        expect.stringMatching(/^the overlays would be none, not kube-default-etcd: nodes node001,node002;/),
        'made add',
      ],
    ]);
  });
});

fixedTest('a playbook with handlers and `serial` does each change once, wherever it is killed', async () => {
  const playbook = [
    '- hosts: [node001, node002, node003]',
    '  serial: 2',
    '  tasks:',
    '    - name: change',
    '      command: { cmd: /opt/change --once, creates: /opt/changed }',
    '      notify: tell',
    '    - name: once',
    '      command: /opt/once --once',
    '      run_once: true',
    '  handlers:',
    '    - name: tell',
    '      command: /opt/tell --once',
    '',
  ].join('\n');
  const { findings, asks, states } = await simulated(playbook, 'three', {}, { kills: 300, seed: 7 });
  expect(told(findings)).toEqual([]);
  expect(new Set(asks.map(({ where }) => `${where?.name} ${where?.host}`))).toEqual(
    new Set(
      ['change', 'tell']
        .flatMap(name => [1, 2, 3].map(number => `${name} node00${number}`))
        .concat('once node001', 'once node003'),
    ),
  );
  expect(states).toBeGreaterThan(15);
});

fixedTest('a task with `when: … is changed` still runs if the resume finds that change already made', async () => {
  const { findings } = await custom(
    SNAPSHOT,
    `${ADD}\n  register: added`,
    '- command: /opt/more --once\n  when: added is changed',
  );
  expect(findings).toEqual([]);
});

fixedTest('a learner that something else starts is found by its name', async () => {
  const { findings } = await custom(
    SNAPSHOT,
    ADD,
    '- command: { cmd: ssh node002 systemctl start etcd, repeatable: true }',
    '- wait_for_learner: { name: node002 }',
    '- name: promote\n  etcdctl_member: { name: node002, state: voter }',
  );
  expect(findings).toEqual([]);
  // Its node is already in the overlay, and its etcd keeps trying to start.
  const alone = await custom(
    SNAPSHOT,
    ADD,
    '- wait_for_learner: { name: node002 }',
    '- etcdctl_member: { name: node002, state: voter }',
  );
  expect(alone.findings).toEqual([]);
});

fixedTest('a simulation exits with 0 without findings, with 4 for a failure and with 6 for a refusal', () => {
  const finding = (outcome?: 'refused' | 'failed'): SimulationFinding => ({
    kind: outcome ? 'stops' : 'twice',
    message: '',
    times: 1,
    killed: [],
    ...(outcome ? { outcome } : {}),
  });
  expect(simulationExitCode([])).toBe(0);
  expect(simulationExitCode([finding()])).toBe(4);
  expect(simulationExitCode([finding('failed')])).toBe(4);
  expect(simulationExitCode([finding(), finding('refused')])).toBe(6);
});
