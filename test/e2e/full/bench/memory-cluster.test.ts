// Tests trust the in-memory cluster, so it is checked here: the same steps are played on it and on the practice cluster, and after each
// the two must have answered alike and be in the same state.

import { expect, test } from 'vitest';
import { PORT_OPEN } from '../../../../src/host/read-command.ts';
import { CERTIFICATE_DIR } from '../../../../src/lab/standin/cmdaemon/etcd-unit.ts';
import { type MemoryCluster, memoryCluster, NODES } from '../../../../src/memory-cluster/cluster.ts';
import type { Exit } from '../../../../src/memory-cluster/commands/program.ts';
import { execute } from '../../../../src/memory-cluster/connection.ts';
import { withCheckpoint } from '../../../support/chain.ts';
import { describeOnLab, succeeded, type TestLab } from '../../../support/lab.ts';
import { runOn } from '../../../support/memory-cluster/runs.ts';
import { addressOf, runPlaybook } from '../../../support/runs.ts';

type Fault = 'power-off' | 'power-on' | 'cut' | 'heal' | 'wipe';
type Inputs = Readonly<Record<string, string | string[]>>;

/** The operations that the in-memory cluster and the practice cluster share. */
interface Stage {
  exec(host: string, argv: readonly string[]): Promise<Exit>;
  fault(fault: Fault, node: string): Promise<unknown>;
  /** Returns whether the run succeeded, and the tasks that changed something. */
  run(playbook: string, inputs: Inputs, allow: readonly string[]): Promise<readonly [boolean, readonly string[]]>;
}

interface Step {
  readonly title: string;
  play(stage: Stage): Promise<unknown>;
}

const TLS_FILES = { cacert: 'etcdca-kube-default.pem', cert: 'client.pem', key: 'client.key' };
const TLS_OPTIONS = Object.entries(TLS_FILES).flatMap(([flag, file]) => [`--${flag}`, `${CERTIFICATE_DIR}/${file}`]);
const SNAPSHOT = '/cm/shared/snapshot';
const LEARNERS = 'clone kube-default-etcd learners; set priority 510; set nodes node004; roles; use etcd::host';

const rules: readonly Step[] = [
  etcdctl('put key 1'),
  etcdctl('put key 2'),
  etcdctl('del other'),
  etcdctl('get key --rev=9'),
  etcdctl('compact 3'),
  etcdctl('compact 3'),
  etcdctl('get key --rev=2'),
  etcdctl('lease revoke 1234'),
  etcdctl('member remove 1234'),
  etcdctl('member promote ID:node002'),
  etcdctl('member add node004 --learner --peer-urls=https://10.141.0.2:2380'),
  fault('cut', 'node003'),
  etcdctl('member add node004 --learner --peer-urls=https://10.141.0.4:2380'),
  etcdctl('member remove ID:node002'),
  etcdctl('put key 3'),
  fault('power-off', 'node002'),
  etcdctl('get key'),
  etcdctl('member list'),
  fault('power-on', 'node002'),
  fault('heal', 'node003'),
  etcdctl('member add node004 --learner --peer-urls=https://10.141.0.4:2380'),
  etcdctl('member add node005 --learner --peer-urls=https://10.141.0.5:2380'),
  etcdctl('member promote ID:node004'),
  cmsh(`configurationoverlay; ${LEARNERS}; append options "--initial-cluster-state=existing"; commit`),
  fault('power-off', 'node004'),
  etcdctl('member promote ID:node004'),
  etcdctl('member remove ID:node004'),
  fault('power-on', 'node004'),
  cmsh('configurationoverlay; remove learners; commit'),
  fault('wipe', 'node003'),
  fault('power-on', 'node003'),
];

const playbooks: readonly Step[] = [
  etcdctl('put key 1'),
  playbook('backup-member', { node: 'node003' }),
  playbook('remove-member', { node: 'node002' }),
  playbook('restore-member', { node: 'node003' }, 'voters-down'),
  fault('power-off', 'node003'),
  playbook('replace-failed-member', { node: 'node003', replacement: 'node004' }),
  etcdctl(`snapshot save ${SNAPSHOT}`),
  fault('cut', 'node002'),
  fault('cut', 'node004'),
  playbook(
    'restore-cluster',
    { nodes: ['node001'], lost: ['node002', 'node004'], snapshot: SNAPSHOT },
    ...['quorum-lost', 'unseen', 'newer-data'],
  ),
  fault('heal', 'node002'),
];

describeOnLab('the in-memory cluster behaves as the practice cluster does', () => {
  const lab = withCheckpoint('e2e-memory', ['--members', '3']);

  test.each([
    ['under the commands of an administrator', rules],
    ['under playbooks', playbooks],
  ])(
    '%s',
    async (_, steps) => {
      const [, version = ''] = /version: (\S+)/.exec(await lab.etcdctl('node001', 'version')) ?? [];
      const cluster = await memoryCluster({ voters: 3, version });
      const [model, real] = [inMemory(cluster), onLab(lab)];
      const patiently = { timeout: 90_000, interval: 500 };
      const founded = (stage: Stage) => async () => (await memberList(stage)).match(/"(cluster_id|ID)":\d+/g);
      await expect.poll(founded(real), patiently).toEqual(await founded(model)());

      for (const [i, { title, play }] of steps.entries()) {
        const message = `step ${i + 1}: ${title}`;
        const expected = await play(model);
        await cluster.pass(120);
        expect.soft(await untilSteady(() => play(real), expected), message).toEqual(expected);
        await expect.poll(() => stateOf(real), { ...patiently, message }).toEqual(await stateOf(model));
      }
    },
    1_200_000,
  );
});

/** A real etcd calls itself unhealthy for some seconds after a member has come, which the model has waited for. */
async function untilSteady(play: () => Promise<unknown>, expected: unknown): Promise<unknown> {
  let answer: unknown;
  const isSteady = async (): Promise<boolean> => {
    answer = await play();
    return answer === expected || !String(answer).includes('unhealthy cluster');
  };
  await expect.poll(isSteady, { timeout: 600_000, interval: 500 }).toBe(true);
  return answer;
}

/** Asks the member on `node` from node001, which is always there. */
function ask(stage: Stage, node: string, words: string): Promise<Exit> {
  return stage.exec('node001', [
    '/cm/local/apps/etcd/current/bin/etcdctl',
    ...TLS_OPTIONS,
    ...[`--endpoints=https://${addressOf(node)}:2379`, '--command-timeout=2s', ...words.split(' ')],
  ]);
}

const memberList = async (stage: Stage): Promise<string> =>
  (await ask(stage, 'node001', 'member list --write-out=json')).stdout;

/** The step's answer is etcd's error, or `ok`. `ID:node` stands for the ID of its member. */
function etcdctl(words: string): Step {
  const play = async (stage: Stage): Promise<string> => {
    const list = words.includes('ID:') ? await memberList(stage) : '';
    const idOf = (_: string, node: string): string =>
      BigInt(new RegExp(`"ID":(\\d+)[^{]*${addressOf(node)}:2380`).exec(list)?.[1] ?? 0).toString(16);
    const { code, stderr } = await ask(stage, 'node001', words.replace(/ID:(\w+)/, idOf));
    return code === 0
      ? 'ok'
      : `${code} ${/^Error: .*?(etcdserver: [^)\n]*|context deadline exceeded)/m.exec(stderr)?.[1] ?? stderr}`;
  };
  return { title: `etcdctl ${words}`, play };
}

function cmsh(commands: string): Step {
  const play = async (stage: Stage): Promise<number> =>
    (await stage.exec('headnode', ['cmsh', '-q', '-c', commands])).code;
  return { title: `cmsh ${commands}`, play };
}

function fault(name: Fault, node: string): Step {
  return { title: `${name} ${node}`, play: async stage => void (await stage.fault(name, node)) };
}

function playbook(name: string, inputs: Inputs, ...allow: readonly string[]): Step {
  const play = async (stage: Stage): Promise<unknown> => {
    const [isDone, changed] = await stage.run(name, inputs, allow);
    // Any member may be the leader.
    return { isDone, changed: changed.filter(task => !task.includes('leadership')) };
  };
  return { title: name, play };
}

async function stateOf(stage: Stage): Promise<object> {
  const members: readonly { ID?: number }[] = JSON.parse((await memberList(stage)) || '{}').members ?? [];
  const nodes = NODES.map(async node => {
    const port = ['timeout', '1', 'bash', '-c', PORT_OPEN, 'port', addressOf(node), '2379'];
    const isOpen = (await stage.exec('node001', port)).code === 0;
    const status = isOpen ? (await ask(stage, node, 'endpoint status --write-out=json')).stdout : '';
    const log = status
      ? ''
      : (await stage.exec(node, ['journalctl', '--unit=etcd', '--output=cat', '--lines=60'])).stdout;
    return {
      node,
      revision: /"revision":(\d+)/.exec(status)?.[1],
      hasLeader: status.includes('"leader":'),
      isLearner: status.includes('"isLearner":true'),
      hasLostData: log.includes('has already been bootstrapped'),
    };
  });
  // A real etcd needs some seconds to notice that a peer is gone.
  const metrics = await stage.exec('node001', [
    'curl',
    '--silent',
    '--max-time',
    '2',
    ...TLS_OPTIONS,
    `https://${addressOf('node001')}:2379/metrics`,
  ]);
  const overlays = await stage.exec('headnode', ['cmsh', '-q', '--hide-events', '-c', 'configurationoverlay; list']);
  const apiServer = await stage.exec('headnode', ['systemctl', 'show', '--property=ActiveState', 'kube-apiserver']);
  return {
    members: members.map(({ ID: _, ...member }) => JSON.stringify(member)).sort(),
    nodes: await Promise.all(nodes),
    activePeers: metrics.stdout.match(/^etcd_network_active_peers.* 1$/gm)?.length,
    overlays: overlays.stdout.trim(),
    apiServer: apiServer.stdout.trim(),
  };
}

function inMemory(cluster: MemoryCluster): Stage {
  return {
    exec: async (host, argv) => {
      const machine = cluster.machine(host);
      return machine.isOn ? await execute(cluster, machine, { argv }) : { code: 4, stdout: '', stderr: '' };
    },
    fault: async (fault, node) => {
      const machine = cluster.machine(node);
      if (fault === 'cut' || fault === 'heal') machine.setCut(fault === 'cut');
      else if (fault === 'power-on') machine.powerOn();
      else machine.powerOff();
      if (fault === 'wipe') machine.disk.remove('/var/lib/etcd/member');
    },
    run: async (name, inputs, allow) => {
      const { outcome, events } = await runOn(cluster, name, inputs, { allow });
      return [outcome === 'done', events.flatMap(event => (event.type === 'changing' ? [event.where.name] : []))];
    },
  };
}

function onLab(lab: TestLab): Stage {
  return {
    exec: async (host, argv) => {
      const { exitCode, ...output } = await lab.exec(host, argv);
      return { code: exitCode, ...output };
    },
    fault: async (fault, node) => succeeded(await lab.lab('fault', fault, node)),
    run: async (name, inputs, allow) => {
      const words = Object.entries(inputs).flatMap(([input, value]) => ['-e', `${input}=${value}`]);
      const { exitCode, events } = await runPlaybook(lab, [
        name,
        ...words,
        ...allow.flatMap(risk => ['--allow', risk]),
      ]);
      return [exitCode === 0, events.flatMap(event => (event.type === 'changing' ? [event.where.name] : []))];
    },
  };
}
