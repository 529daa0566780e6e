import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { bootOf } from '../../../../src/lab/standin/cmdaemon/provisioning.ts';
import { Reconciler } from '../../../../src/lab/standin/cmdaemon/reconciler.ts';
import { applySetting } from '../../../../src/lab/standin/cmdaemon/settings.ts';
import { etcdHostRole, type State } from '../../../../src/lab/standin/state.ts';
import { clusterState } from '../../../../src/memory-cluster/platforms/bcm-state.ts';
import { memoryStore } from '../../../../src/memory-cluster/platforms/bcm-store.ts';
import { FakeApiServer, FakeNode, fakeAuthority } from '../../../support/fake-node.ts';

const NAMES = ['node001', 'node002', 'node003', 'node004', 'node005'];

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A cluster whose `members` run etcd. Times in the log count from the end of this setup. */
async function running(members: readonly string[], changes: Partial<State> = {}) {
  const store = memoryStore(clusterState(members, changes));
  const nodes = NAMES.map(name => new FakeNode(name));
  const clock = { now: () => Date.now(), after: (ms: number, action: () => void) => void setTimeout(action, ms) };
  const apiServer = new FakeApiServer();
  const reconciler = new Reconciler(store, nodes, fakeAuthority, apiServer, clock);
  store.watch(() => void reconciler.stateChanged(), new AbortController().signal);
  for (const name of NAMES) await reconciler.heard(name, 'up');
  await vi.advanceTimersByTimeAsync(5_000);
  const node = (name: string): FakeNode => nodes.find(candidate => candidate.name === name) ?? new FakeNode(name);
  for (const { done } of nodes) done.length = 0;
  const startMs = Date.now();
  const log = (): string[] =>
    store.state.events.map(event => `${(event.timeMs - startMs) / 1000} ${event.host}: ${event.text}`);
  const commit = (change: (state: State) => void) =>
    store.update(state => {
      change(state);
      return true;
    });
  const setting = (assignment: string) => commit(state => void applySetting(state, assignment));
  return { store, reconciler, node, log, commit, setting, apiServer };
}

function setNodes(overlay: string, nodes: readonly string[]): (state: State) => void {
  return state => {
    const found = state.objects.configurationoverlay.find(candidate => candidate.name === overlay);
    if (found !== undefined) found.values.nodes = nodes;
  };
}

/** Section 6.3's overlay. */
function addLearner(name: string): (state: State) => void {
  return state => {
    const role = etcdHostRole();
    role.values.options = ['--initial-cluster-state=existing'];
    state.objects.configurationoverlay.push({
      name: 'kube-default-etcd-learners',
      values: { revision: '', allheadnodes: false, priority: 510, nodes: [name], categories: [] },
      roles: [role],
    });
  };
}

const DIED = ['Service etcd died', 'Service etcd was not restarted'];

describe("the simulated CMDaemon's first start of etcd", () => {
  it('happens at once and silently, when all members are up', async () => {
    const { node, log, store } = await running(['node001', 'node002', 'node003']);
    expect(NAMES.filter(name => node(name).running)).toEqual(['node001', 'node002', 'node003']);
    expect({ events: log(), bootstrapped: store.state.bootstrapped }).toEqual({ events: [], bootstrapped: true });
    expect(store.state.objects.device.find(device => device.name === 'node005')?.values.status).toBe('UP');
  });

  it('waits for every member', async () => {
    const store = memoryStore(clusterState(['node001', 'node002']));
    const nodes = NAMES.map(name => new FakeNode(name));
    const reconciler = new Reconciler(store, nodes, fakeAuthority, new FakeApiServer(), {
      now: () => 0,
      after: () => undefined,
    });
    await reconciler.heard('node001', 'up');
    expect(nodes[0]?.running).toBe(false);
    await reconciler.heard('node002', 'up');
    expect(nodes.map(node => node.running)).toEqual([true, true, false, false, false]);
  });
});

it('with the fault givesUp, the simulated CMDaemon does not restart a stopped etcd until somebody has started it', async () => {
  const { node, reconciler, setting } = await running(['node001', 'node002', 'node003']);
  await setting('fault.givesUp=true');
  const stopped = node('node002');
  stopped.running = false;
  for (const _ of [1, 2]) await reconciler.heard('node002', 'stopped');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(stopped.done).toEqual([]);
  await setting('fault.givesUp=false');
  await reconciler.heard('node002', 'running');
  for (const _ of [1, 2]) await reconciler.heard('node002', 'stopped');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(stopped.done).toEqual(['restart']);
});

describe("a node's deleted certificate", () => {
  it('is reissued after etcd has stopped, even if a failed start came first', async () => {
    const { node, reconciler } = await running(['node001', 'node002', 'node003']);
    const taken = node('node002');
    taken.running = false;
    for (const _ of [1, 2]) await reconciler.heard('node002', 'stopped');
    taken.certificate = false;
    await vi.advanceTimersByTimeAsync(90_000);
    expect({ certificate: taken.certificate, running: taken.running }).toEqual({ certificate: true, running: true });
    expect([node('node001').done, node('node003').done]).toEqual([[], []]);
  });
});

it('the simulated CMDaemon restarts no member if an overlay is renamed, or lists a category instead of its nodes', async () => {
  const { node, commit, log } = await running(['node001', 'node002', 'node003']);
  await commit(state => {
    const [overlay] = state.objects.configurationoverlay;
    if (overlay) overlay.name = 'masters-etcd';
  });
  await vi.advanceTimersByTimeAsync(60_000);
  await commit(state => {
    state.objects.category.push({ name: 'etcdcat', values: { installmode: 'AUTO' }, roles: [] });
    for (const device of state.objects.device)
      if (NAMES.slice(0, 3).includes(device.name)) device.values.category = 'etcdcat';
    const [overlay] = state.objects.configurationoverlay;
    Object.assign(overlay?.values ?? {}, { nodes: [], categories: ['etcdcat'] });
  });
  await vi.advanceTimersByTimeAsync(60_000);
  expect([log(), NAMES.flatMap(name => node(name).done)]).toEqual([[], []]);
});

describe('a second etcd cluster', () => {
  it('starts without disturbing the members and the API server of the first', async () => {
    const { node, commit, apiServer } = await running(['node001', 'node002', 'node003']);
    await commit(state => {
      const role = etcdHostRole();
      role.values.etcdcluster = 'second';
      state.objects.etcd.push({ name: 'second', values: { revision: '' }, roles: [] });
      const values = { revision: '', allheadnodes: false, priority: 500, nodes: ['node005'], categories: [] };
      state.objects.configurationoverlay.push({ name: 'second-etcd', values, roles: [role] });
    });
    await vi.advanceTimersByTimeAsync(90_000);
    expect(node('node005').running).toBe(true);
    expect([node('node001').done, node('node003').done, apiServer.restarts]).toEqual([[], [], 1]);
    expect(apiServer.urls.some(url => url.includes('10.141.0.5'))).toBe(false);
  });
});

describe('after a commit, the simulated CMDaemon', () => {
  it('stops etcd on a node that has lost the role, and restarts no other member (section 5.1)', async () => {
    const { node, log, commit } = await running(['node001', 'node002', 'node003']);
    await commit(setNodes('kube-default-etcd', ['node001', 'node002']));
    await vi.advanceTimersByTimeAsync(60_000);
    expect(log()).toEqual(['1 node003: Service etcd was stopped']);
    expect(node('node003').certificate).toBe(true);
    // The peers' units name two members now; they are rewritten, for whenever etcd starts next.
    expect(node('node001').done).toEqual(['unit']);
    expect(node('node001').unit).toContain('--initial-cluster=node001=https://10.141.0.1:2380,node002=');
    expect(node('node001').unit).not.toContain('node003');
  });

  it('adds a new node with the sequence of events in section 6.3 of the article', async () => {
    const { node, log, commit } = await running(['node001', 'node002']);
    await commit(addLearner('node003'));
    await vi.advanceTimersByTimeAsync(120_000);
    expect(log()).toEqual([
      '0 headnode: New certificate request with ID: 48',
      '1 node003: Service etcd was not allowed to restart',
      '1 node003: Service etcd was not allowed start',
      '11 node001: Service etcd was restarted',
      '11 node002: Service etcd was restarted',
      '13 headnode: Service kube-apiserver was restarted',
      '23 node003: Service etcd died',
      '23 node003: Service etcd was not restarted',
      '23 headnode: New certificate request with ID: 49',
      '27 headnode: New certificate request with ID: 50',
      '55 node003: Service etcd died',
      '63 node003: Service etcd was restarted',
    ]);
    expect(node('node003').unit).toMatch(/initial-cluster-state=new \\\n {2}--initial-cluster-state=existing\n/);
    expect(node('node003').unit).toContain('node003=https://10.141.0.3:2380');
    expect(node('node001').unit).toContain('node003=https://10.141.0.3:2380');
  });

  it('restarts all peers at the same moment, and reports that afterwards', async () => {
    const { node, log, commit } = await running(['node001', 'node002']);
    await commit(addLearner('node003'));
    await vi.advanceTimersByTimeAsync(2_999);
    expect([node('node001').done, node('node002').done]).toEqual([[], []]);
    await vi.advanceTimersByTimeAsync(2);
    expect([node('node001').done, node('node002').done]).toEqual([
      ['unit', 'restart'],
      ['unit', 'restart'],
    ]);
    expect(log().filter(line => line.includes('was restarted'))).toEqual([]);
  });

  it('needs no certificates for a node that was a member before', async () => {
    const { log, commit } = await running(['node001', 'node002', 'node003']);
    await commit(setNodes('kube-default-etcd', ['node001', 'node002']));
    await vi.advanceTimersByTimeAsync(10_000);
    await commit(setNodes('kube-default-etcd', ['node001', 'node002', 'node003']));
    await vi.advanceTimersByTimeAsync(120_000);
    expect(log().slice(1)).toEqual([
      '21 node001: Service etcd was restarted',
      '21 node002: Service etcd was restarted',
      '23 headnode: Service kube-apiserver was restarted',
      '33 node003: Service etcd was restarted',
    ]);
  });

  it('restarts only the node that moved from one overlay to the other (section 6.5)', async () => {
    const { node, log, commit } = await running(['node001', 'node002']);
    await commit(addLearner('node003'));
    await vi.advanceTimersByTimeAsync(100_000);
    const before = log().length;
    await commit(state => {
      setNodes('kube-default-etcd-learners', [])(state);
      setNodes('kube-default-etcd', ['node001', 'node002', 'node003'])(state);
    });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(log().slice(before)).toEqual(['101 node003: Service etcd was restarted']);
    expect(node('node003').unit).not.toContain('existing');
  });

  it('does nothing if the commit affects no member', async () => {
    const { log, commit, node } = await running(['node001']);
    await commit(state => {
      state.objects.configurationoverlay.push({ name: 'other', values: { nodes: NAMES }, roles: [] });
    });
    await vi.advanceTimersByTimeAsync(60_000);
    expect({ log: log(), done: node('node001').done }).toEqual({ log: [], done: [] });
  });

  it('forgets a new member that is removed before it has started', async () => {
    const { node, log, commit } = await running(['node001', 'node002']);
    await commit(addLearner('node003'));
    await vi.advanceTimersByTimeAsync(5_000);
    await commit(setNodes('kube-default-etcd-learners', []));
    await vi.advanceTimersByTimeAsync(120_000);
    expect(log().slice(3)).toEqual([
      '6 node003: Service etcd was stopped',
      // The actions that were scheduled for the peers still happen.
      '11 node001: Service etcd was restarted',
      '11 node002: Service etcd was restarted',
      '13 headnode: Service kube-apiserver was restarted',
    ]);
    expect(node('node003').running).toBe(false);
  });
});

describe('after a failure, the simulated CMDaemon', () => {
  it('restarts an etcd that has exited', async () => {
    const { node, log, reconciler } = await running(['node001']);
    node('node001').running = false;
    for (const _ of [1, 2]) await reconciler.heard('node001', 'stopped');
    await vi.advanceTimersByTimeAsync(10_000);
    expect(log()).toEqual([...DIED.map(text => `0 node001: ${text}`), '8 node001: Service etcd was restarted']);
  });

  it('goes on starting a failing etcd without events after ten attempts, until a reset', async () => {
    const { node, log, reconciler, commit } = await running(['node001']);
    const deaths = () => log().filter(line => line.includes('died')).length;
    const attempts = () => node('node001').done.filter(what => what === 'start in vain').length;
    Object.assign(node('node001'), { running: false, broken: true });
    for (const _ of [1, 2]) await reconciler.heard('node001', 'stopped');
    await vi.advanceTimersByTimeAsync(600_000);
    const before = attempts();
    expect(before).toBeGreaterThan(50);
    expect(deaths()).toBe(11);

    await commit(state => Object.assign(state, { resets: ['node001'] }));
    await vi.advanceTimersByTimeAsync(100);
    expect([attempts(), deaths()]).toEqual([before + 1, 12]);
    node('node001').broken = false;
    await vi.advanceTimersByTimeAsync(10_000);
    expect(log().at(-1)).toContain('was restarted');
  });

  it('starts etcd on a node that was powered on again', async () => {
    const { node, log, reconciler } = await running(['node001', 'node002']);
    await reconciler.heard('node002', 'down');
    node('node002').running = false;
    await vi.advanceTimersByTimeAsync(10_000);
    await reconciler.heard('node002', 'up');
    await vi.advanceTimersByTimeAsync(10_000);
    expect(log()).toEqual(['11 node002: Service etcd was restarted']);
  });

  it('does not restart an etcd that kept running through a network failure', async () => {
    const { node, log, reconciler } = await running(['node001', 'node002']);
    await reconciler.heard('node002', 'down');
    await reconciler.heard('node002', 'up');
    await vi.advanceTimersByTimeAsync(30_000);
    expect({ log: log(), done: node('node002').done }).toEqual({ log: [], done: [] });
  });

  it('requests new certificates for a node with a new disk', async () => {
    const { node, log, reconciler } = await running(['node001', 'node002']);
    await reconciler.heard('node002', 'down');
    Object.assign(node('node002'), { running: false, certificate: false, unit: undefined });
    await reconciler.heard('node002', 'up');
    await vi.advanceTimersByTimeAsync(120_000);
    expect(log()[0]).toBe('0 headnode: New certificate request with ID: 48');
    expect(log().filter(line => line.includes('node001'))).toEqual([]);
    expect(log().at(-1)).toBe('63 node002: Service etcd was restarted');
  });

  it('postpones the actions for a powered-off node until it is on again', async () => {
    const { node, log, reconciler, commit } = await running(['node001', 'node002']);
    await reconciler.heard('node003', 'down');
    node('node003').reachable = false;
    await commit(addLearner('node003'));
    await vi.advanceTimersByTimeAsync(60_000);
    expect(log().some(line => line.includes('node003') || line.includes('certificate'))).toBe(false);
    node('node003').reachable = true;
    await reconciler.heard('node003', 'up');
    await vi.advanceTimersByTimeAsync(120_000);
    expect(node('node003').running).toBe(true);
  });
});

describe('injected faults', () => {
  it('slowdown=0 keeps a commit from taking effect until it is lifted', async () => {
    const { log, commit, setting, node } = await running(['node001']);
    await setting('fault.slowdown=0');
    await commit(addLearner('node002'));
    await vi.advanceTimersByTimeAsync(600_000);
    expect({ log: log(), done: node('node001').done }).toEqual({ log: [], done: [] });
    await setting('fault.slowdown=2');
    await vi.advanceTimersByTimeAsync(150_000);
    expect(log().at(-1)).toBe('726 node002: Service etcd was restarted');
  });

  it('certificateNeverIssued blocks a new member until it is cleared', async () => {
    const { log, commit, setting } = await running(['node001']);
    await setting('fault.certificateNeverIssued=true');
    await commit(addLearner('node002'));
    await vi.advanceTimersByTimeAsync(600_000);
    expect(log().filter(line => line.includes('node002'))).toEqual([
      '1 node002: Service etcd was not allowed to restart',
      '1 node002: Service etcd was not allowed start',
    ]);
    await setting('fault.certificateNeverIssued=false');
    await vi.advanceTimersByTimeAsync(120_000);
    expect(log().at(-1)).toContain('node002: Service etcd was restarted');
  });

  it('peerStaysDown leaves that peer stopped after all members restart', async () => {
    const { log, node, commit, setting } = await running(['node001', 'node002']);
    await setting('fault.peerStaysDown=node002');
    await commit(addLearner('node003'));
    await vi.advanceTimersByTimeAsync(20_000);
    expect(log().filter(line => line.startsWith('11 '))).toEqual([
      '11 node001: Service etcd was restarted',
      ...DIED.map(text => `11 node002: ${text}`),
    ]);
    await vi.advanceTimersByTimeAsync(600_000);
    expect(node('node002').running).toBe(false);
    await setting('fault.peerStaysDown=');
    await vi.advanceTimersByTimeAsync(1_000);
    expect(node('node002').running).toBe(true);
  });
});

describe('provisioning', () => {
  const device = (state: State) => state.objects.device.find(one => one.name === 'node002');
  const boots = async (world: Awaited<ReturnType<typeof running>>, bootId: string) => {
    await world.reconciler.heard('node002', 'down');
    Object.assign(world.node('node002'), { reachable: true, bootId });
    const heard = world.reconciler.heard('node002', 'up');
    await vi.advanceTimersByTimeAsync(6_000);
    return heard;
  };

  it('waits for a confirmation, wipes the node, and starts etcd if the node still has the role', async () => {
    const world = await running(['node001', 'node002']);
    await world.commit(state => {
      const found = device(state);
      if (found !== undefined) found.values.nextinstallmode = 'FULL';
      bootOf(state, 'node002').wanted = 'reboot';
    });
    await vi.advanceTimersByTimeAsync(1_000);
    expect(world.node('node002').done).toEqual(['reboot']);
    void boots(world, 'second');
    await vi.advanceTimersByTimeAsync(600_000);
    expect(device(world.store.state)?.values.status).toBe('INSTALLING');
    expect(world.store.state.boots.node002?.installer).toBe('waiting');
    expect(world.node('node002').isInInstaller).toBe(true);
    expect(world.node('node002').done).toEqual(['reboot']);
    await world.commit(state => {
      bootOf(state, 'node002').installer = 'confirmed';
    });
    await vi.advanceTimersByTimeAsync(21_000);
    expect(world.node('node002').done).toEqual(['reboot', 'wipe']);
    expect(device(world.store.state)?.values.status).toBe('INSTALLER_CALLINGINIT');
    expect(world.node('node002').isInInstaller).toBe(false);
    await vi.advanceTimersByTimeAsync(120_000);
    expect(device(world.store.state)?.values).toMatchObject({ status: 'UP', nextinstallmode: '' });
    expect(world.node('node002').done).toContain('restart');
  });

  it('does not wipe a node after an ordinary boot or a lost connection', async () => {
    const world = await running(['node001', 'node002']);
    await boots(world, 'second');
    await boots(world, 'second');
    expect(world.node('node002').done).not.toContain('wipe');
    expect(device(world.store.state)?.values.status).toBe('UP');
  });
});

describe('the API server', () => {
  it('is restarted for a new member, but not for a removed one', async () => {
    const { commit, apiServer } = await running(['node001', 'node002']);
    expect(apiServer).toMatchObject({ restarts: 1, urls: ['https://10.141.0.1:2379', 'https://10.141.0.2:2379'] });
    await commit(addLearner('node003'));
    await vi.advanceTimersByTimeAsync(12_000);
    expect(apiServer).toMatchObject({ restarts: 1, urls: { length: 2 } });
    await vi.advanceTimersByTimeAsync(2_000);
    expect(apiServer).toMatchObject({ restarts: 2, urls: { length: 3 } });
    await vi.advanceTimersByTimeAsync(60_000);
    await commit(setNodes('kube-default-etcd', ['node001']));
    await vi.advanceTimersByTimeAsync(5_000);
    expect(apiServer.restarts).toBe(2);
    expect(apiServer.urls).toEqual(['https://10.141.0.1:2379', 'https://10.141.0.3:2379']);
  });

  it('is restarted only once all members of a newly started cluster are running', async () => {
    const { commit, apiServer } = await running(['node001', 'node002']);
    await commit(setNodes('kube-default-etcd', []));
    await vi.advanceTimersByTimeAsync(5_000);
    expect(apiServer).toMatchObject({ restarts: 1, urls: { length: 2 } });
    await commit(setNodes('kube-default-etcd', ['node002', 'node003']));
    await vi.advanceTimersByTimeAsync(30_000);
    expect(apiServer).toMatchObject({ restarts: 1, urls: { length: 2 } });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(apiServer).toMatchObject({ restarts: 2, urls: ['https://10.141.0.2:2379', 'https://10.141.0.3:2379'] });
  });
});

it('the simulated CMDaemon does not report a member that it is stopping as dead, however long the stop takes', async () => {
  const { commit, reconciler, node, log } = await running(['node001', 'node002', 'node003']);
  const { promise, resolve } = Promise.withResolvers<boolean>();
  node('node003').stop = () => promise;
  await commit(setNodes('kube-default-etcd', ['node001', 'node002']));
  await vi.advanceTimersByTimeAsync(1_500);
  for (const _ of [1, 2, 3]) await reconciler.heard('node003', 'stopped');
  resolve(true);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(log().map(line => line.replace(/^\S+ /, ''))).toEqual(['node003: Service etcd was stopped']);
});

it('the simulated CMDaemon inspects a node again after a failed attempt', async () => {
  const { node, reconciler, store } = await running(['node001']);
  await reconciler.heard('node002', 'down');
  vi.spyOn(node('node002'), 'inspect').mockResolvedValueOnce(undefined);
  void reconciler.heard('node002', 'up');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(store.state.objects.device.find(({ name }) => name === 'node002').values.status).toBe('UP');
});
