// The interpreter runs a playbook without the other parts of the runner.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { Connections } from '../../../src/runner/interpreter/hosts/connections.ts';
import type { InterpreterHooks } from '../../../src/runner/interpreter/parts.ts';
import { HaltController } from '../../../src/runner/interpreter/state/halt-controller.ts';
import { HiddenTasks } from '../../../src/runner/interpreter/state/no-log.ts';
import { newPass } from '../../../src/runner/interpreter/state/pass.ts';
import { runPlays } from '../../../src/runner/interpreter/steps/run-plays.ts';
import { RunInventory } from '../../../src/runner/interpreter/variables/run-inventory.ts';
import { checkOn } from '../../support/memory-cluster/runs.ts';

const nothing = () => undefined;

const IDLE_PARTS: InterpreterHooks = {
  dryRun: {
    assumed: [],
    hasSkippedChanges: false,
    allowed: [],
    isExact: true,
    noteDifference: nothing,
    assumeChange: nothing,
    assumeWrites: nothing,
    assessFailure: async () => false,
    noteDivergence: nothing,
    assumeEvidence: nothing,
    assumeStarted: nothing,
    noteKeptFiles: nothing,
    noteManualSteps: nothing,
    taskEnded: nothing,
  },
  prediction: { outcomeOf: (_, apply) => apply(), checkMode: () => false },
  safety: {
    beforePlay: async () => [],
    beforeTask: async () => [],
    beforeChange: async risks => ({
      risks,
      isRisky: false,
      predict: nothing,
      runExclusively: work => work(false),
      permit: async () => ({}),
      isStillPermitted: async () => true,
      watch: async () => ({ beforeWrite: nothing, end: nothing }),
      conclude: nothing,
    }),
    afterFailure: async () => false,
    afterLoop() {},
    afterTask: nothing,
  },
  resume: {
    lookAhead: nothing,
    isLive: () => true,
    recall: nothing,
    hostOf: nothing,
    completedAction: nothing,
    interruptedChange: nothing,
    outcomeOf: nothing,
    recallJob: nothing,
    isDoneByHand: () => false,
    settled: nothing,
  },
  runCall: (_, run) => run(),
  undo: {
    runBlock: (_sections, run) => run(),
    runProcedure: run => run(),
    beforeChange: nothing,
    makeFinal: nothing,
  },
};

const PLAYBOOK = `
- hosts: node001,node002
  tasks:
    - copy: { content: "{{ item }}", dest: "/etc/{{ item }}" }
      loop: [first, second]
      notify: Stop etcd
    - block: [{ fail: { msg: on purpose } }]
      rescue: [{ copy: { content: "{{ ansible_failed_result.msg }}", dest: /etc/rescued } }]
  handlers:
    - name: Stop etcd
      systemd_service: { name: etcd, state: stopped }
`;

test('with stubs for the rest of the runner, the interpreter runs loops, blocks and handlers without guards', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  const { plan, deps } = await checkOn(cluster, PLAYBOOK);
  const events = [];
  const emit = event => events.push(event);
  const { halt, halted, waitSignal } = new HaltController(deps, emit, nothing);
  const run = {
    deps,
    kind: { name: 'real', predicts: false },
    emit,
    halt,
    halted,
    waitSignal,
    failedHosts: new Map(),
    hiddenTasks: new HiddenTasks(),
  };
  const hosts = {
    connections: new Connections(deps, 'alone', deps.connect),
    inventory: new RunInventory(deps.inventory),
  };
  const pass = newPass({ ...run, ...hosts, ...IDLE_PARTS }, []);

  await runPlays(plan, pass);

  expect([...pass.failedHosts]).toEqual([]);
  const { disk } = cluster.machine('node002');
  expect(['first', 'second', 'rescued'].map(name => disk.text(`/etc/${name}`))).toEqual([
    'first',
    'second',
    'on purpose',
  ]);
  expect(cluster.nodes.filter(({ server }) => server).map(({ name }) => name)).toEqual(['node003']);
  expect(events.map(({ type }) => type)).not.toContain('judged');
});
