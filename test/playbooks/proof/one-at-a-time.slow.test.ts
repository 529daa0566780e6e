// No task reaches a second member while the first is harmed, or its restart is still to come.
import { describe, expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { servingHosts } from '../../support/memory-cluster/lasting-success.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said, watch } from '../maintenance/watch.ts';

const MEMBERS = ['node001', 'node002', 'node003'];
const NOTE = { copy: { dest: '/etc/note', content: 'done' } };

const playOf = (tasks, keywords = {}) =>
  `${JSON.stringify([{ hosts: 'etcd_members', gather_facts: false, ...keywords, tasks }])}\n`;

/** Gives the hosts a program, and returns the list to which each call adds its host. */
function install(cluster: MemoryCluster, name: string, program): string[] {
  const calls = [];
  const { platform } = cluster;
  const logged = (words, shell) => {
    calls.push(shell.machine.name);
    program(words, shell.machine);
    return '';
  };
  const findCommand = (argv, machine) => (argv[0] === name ? logged : platform.findCommand?.(argv, machine));
  Object.assign(cluster, { platform: { ...platform, findCommand } });
  return calls;
}

describe.each(MACHINES)('on %s', platform => {
  const three = () => memoryCluster({ platform, voters: 3 });
  const IN_TURN = { order: 'leader_last', serial: 1 };

  const rebootsAfter = (cluster: MemoryCluster, seconds: number) =>
    install(cluster, 'shutdown', (_, machine) => {
      cluster.clock.after(seconds * 1000, () => machine.powerOff());
      cluster.clock.after((seconds + 10) * 1000, () => machine.powerOn());
    });

  test('a reboot for later stops the run at the first member, until it has happened', async () => {
    const cluster = await three();
    const calls = rebootsAfter(cluster, 1800);
    const run = await runOn(cluster, playOf([{ command: 'shutdown -r +30' }], IN_TURN));
    expect(said(run)).toMatch(
      /restarts etcd on node002, but after 120 s it still has its old process \(restart-pending\)/,
    );
    expect([said(await run.resume()), calls]).toEqual([expect.stringContaining('(restart-pending)'), ['node002']]);
    await cluster.pass(1800);
    await run.resume();
    expect(calls).toEqual(['node002', 'node003']);
  });

  test('a reboot in a minute is waited for on each member, and at the end', async () => {
    const cluster = await three();
    rebootsAfter(cluster, 60);
    const seen = watch(cluster);
    expect(said(await runOn(cluster, playOf([{ command: 'shutdown -r' }], IN_TURN), {}, { at: seen.at }))).toBe('');
    expect([seen.fewestVoters, seen.starts.toSorted(), servingHosts(cluster)]).toEqual([2, MEMBERS, MEMBERS]);
  });

  test('a script that deletes the data reaches one member, although another task follows', async () => {
    const cluster = await three();
    const calls = install(cluster, '/opt/free-space', (_, machine) =>
      machine.disk.remove(`${cluster.platform.dataDirectory(machine)}/member`),
    );
    const run = await runOn(cluster, playOf([{ command: '/opt/free-space' }, NOTE]));
    expect([said(run), calls.length]).toEqual([expect.stringMatching(/was deleted or moved.*member-harmed/), 1]);
  });

  const head = platform === 'bcm' ? 'headnode' : 'localhost';
  const forHost = { command: '/opt/prepare {{ inventory_hostname }}', delegate_to: head };
  const forItem = { command: '/opt/prepare {{ item }}', loop: MEMBERS };
  const SERVING_PLAYS = [
    ['is delegated from each member', playOf([forHost], { hosts: MEMBERS.join() })],
    ['is delegated with serial: 1', playOf([forHost], { hosts: MEMBERS.join(), serial: 1 })],
    ['loops over the members', playOf([forItem], { hosts: head })],
    ['loops over them on another single host', playOf([forItem], { hosts: 'node004' })],
    ['loops over them once for several hosts', playOf([{ ...forItem, run_once: true }], { hosts: 'node004,node005' })],
    ['loops over them with no_log', playOf([{ ...forItem, no_log: true }], { hosts: head })],
    [
      'loops over them with a label',
      playOf([{ ...forItem, loop_control: { label: 'node {{ item }}' } }], { hosts: head }),
    ],
  ];

  test.each(SERVING_PLAYS)('a script on the head node that %s stops only one', async (_, play) => {
    const cluster = await three();
    install(cluster, '/opt/prepare', ([host]) => Object.assign(cluster.machine(host), { isFull: true }).stop());
    const run = await runOn(cluster, play);
    expect([said(run), servingHosts(cluster).length]).toEqual([expect.stringContaining('member-harmed'), 2]);
  });

  test.each(SERVING_PLAYS)('a harmless script that %s runs beside a dead member', async (_, play) => {
    const cluster = await three();
    const calls = install(cluster, '/opt/prepare', () => {});
    await cluster.platform.stop(cluster, cluster.machine('node002'));
    expect([said(await runOn(cluster, play)), calls.length]).toEqual(['', 3]);
  });
});

test('compute nodes that each loop over the members run at the same time, and cause no proof', async () => {
  const cluster = await memoryCluster({ platform: 'bcm', voters: 3 });
  const calls = install(cluster, '/opt/prepare', () => {});
  const task = { command: '/opt/prepare {{ item }}', loop: MEMBERS };
  const { events } = await runOn(cluster, playOf([task], { hosts: 'node004,node005' }));
  expect(calls.slice(0, 2).toSorted()).toEqual(['node004', 'node005']);
  expect(events.filter(({ type, mayStop }) => type === 'changing' && mayStop)).toEqual([]);
});

describe('a restart that a script may leave out', () => {
  const play = playOf([{ shell: 'test -e /run/reboot-required && shutdown -r +30 || true' }], {
    order: 'leader_last',
    serial: 1,
  });

  async function runWith(script) {
    const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
    const calls = install(cluster, '/bin/sh', script);
    const startMs = cluster.clock.now();
    return { run: await runOn(cluster, play), calls, tookMs: cluster.clock.now() - startMs };
  }

  test('costs no wait if the host has no shutdown before it', async () => {
    const { run, calls, tookMs } = await runWith(() => {});
    expect([said(run), calls.length]).toEqual(['', 3]);
    expect(tookMs).toBeLessThan(10_000);
  });

  test('is pending if the host has scheduled one', async () => {
    const { run, calls } = await runWith((_, { disk }) =>
      disk.writeText('/run/systemd/shutdown/scheduled', 'MODE=reboot'),
    );
    expect([said(run), calls.length]).toEqual([expect.stringContaining('(restart-pending)'), 1]);
  });
});

describe.each([
  'if test -e /run/reboot-required; then (sleep 5; reboot) & fi',
  'nohup sh -c "sync && sleep 5 && reboot" &',
])('a reboot that `%s` may leave to a background job', script => {
  async function runWith(program) {
    const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
    const calls = install(cluster, '/bin/sh', (_, machine) => program(machine, cluster.clock));
    const seen = watch(cluster);
    const run = await runOn(
      cluster,
      playOf([{ shell: script }], { order: 'leader_last', serial: 1 }),
      {},
      { at: seen.at },
    );
    return { run, calls, seen };
  }

  test('is waited for on each member', async () => {
    const { run, seen } = await runWith((machine, clock) => {
      clock.after(5000, () => machine.powerOff());
      clock.after(15_000, () => machine.powerOn());
    });
    expect([said(run), seen.fewestVoters, seen.starts.toSorted()]).toEqual(['', 2, MEMBERS]);
  });

  test('does not stop the run if it never comes', async () => {
    const { run, calls } = await runWith(() => {});
    expect([said(run), calls.length]).toEqual(['', 3]);
  });

  test('stops the run if the host has scheduled it for later', async () => {
    const { run, calls } = await runWith(({ disk }) =>
      disk.writeText('/run/systemd/shutdown/scheduled', 'MODE=reboot'),
    );
    expect([said(run), calls.length]).toEqual([expect.stringContaining('(restart-pending)'), 1]);
  });
});

test('a program that only mentions a restart costs no wait', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
  const calls = install(cluster, '/opt/notify', () => {});
  const startMs = cluster.clock.now();
  const task = { command: '/opt/notify "systemctl restart etcd"' };
  const run = await runOn(cluster, playOf([task], { order: 'leader_last', serial: 1 }));
  expect([said(run), calls.length]).toEqual(['', 3]);
  expect(cluster.clock.now() - startMs).toBeLessThan(10_000);
});

test('--allow accepts a restart that was cancelled', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
  install(cluster, 'shutdown', () => {});
  const run = await runOn(cluster, playOf([{ command: 'shutdown -r +30' }], { hosts: 'node003' }));
  expect([run.outcome, said(await run.resume({ allow: ['restart-pending'] }))]).toEqual(['refused', '']);
});

describe('a unit that etcd requires', () => {
  async function withDocker(): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
    for (const machine of cluster.nodes.slice(0, 3)) {
      const write = (path, text) => machine.disk.writeText(`/etc/systemd/system/${path}`, text);
      write('etcd.service.d/docker.conf', '[Unit]\nRequires=docker.service\n');
      write('docker.service', '[Unit]\nRequires=containerd.service\n[Service]\nExecStart=/bin/sleep infinity\n');
      for (const name of ['containerd', 'chrony'])
        write(`${name}.service`, '[Service]\nExecStart=/bin/sleep infinity\n');
      machine.reloadUnits();
      for (const name of ['containerd', 'docker', 'chrony']) machine.start(`${name}.service`);
    }
    return cluster;
  }

  test.each(['docker', 'containerd'])('%s is restarted on one member at a time, and not on the leader', async name => {
    const cluster = await withDocker();
    const seen = watch(cluster);
    expect(said(await runOn(cluster, playOf([{ service: { name, state: 'restarted' } }]), {}, { at: seen.at }))).toBe(
      '',
    );
    expect([seen.fewestVoters >= 2, seen.starts.toSorted(), servingHosts(cluster)]).toEqual([true, MEMBERS, MEMBERS]);
  });

  test('is not stopped on all members', async () => {
    const cluster = await withDocker();
    const run = await runOn(cluster, playOf([{ service: { name: 'docker', state: 'stopped' } }]));
    expect([run.outcome, servingHosts(cluster)]).toEqual(['refused', MEMBERS]);
  });

  test('does not keep other units from restarting together', async () => {
    const { events } = await runOn(await withDocker(), playOf([{ service: { name: 'chrony', state: 'restarted' } }]));
    const steps = events.map(({ type }) => type).filter(type => type === 'changing' || type === 'ended');
    expect(steps).toEqual(['changing', 'changing', 'changing', 'ended', 'ended', 'ended']);
  });
});
