// No task reaches a second member while the first is harmed, or its restart is still to come.
import { describe, expect, test } from 'vitest';
import { recordedEnding } from '../../../src/cli/output/ending/ending.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { servingHosts } from '../../support/memory-cluster/lasting-success.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said, watch } from '../maintenance/watch.ts';
import { cancelRestarts, delay, install, reboot, scheduleReboot } from './restart-ways.ts';

const MEMBERS = ['node001', 'node002', 'node003'];
const NOTE = { copy: { dest: '/etc/note', content: 'done' } };

const playOf = (tasks, keywords = {}) =>
  `${JSON.stringify([{ hosts: 'etcd_members', gather_facts: false, ...keywords, tasks }])}\n`;

describe.each(MACHINES)('on %s', platform => {
  const three = () => memoryCluster({ platform, voters: 3 });
  const head = platform === 'bcm' ? 'headnode' : 'localhost';
  const IN_TURN = { order: 'leader_last', serial: 1 };

  const rebootsAfter = (cluster: MemoryCluster, seconds: number) =>
    install(cluster, 'shutdown', (_, machine) => scheduleReboot(cluster, machine, seconds));

  test('a reboot for later stops the run at the first member, until it has happened', async () => {
    const cluster = await three();
    const calls = rebootsAfter(cluster, 1800);
    const run = await runOn(cluster, playOf([{ command: 'shutdown -r +30' }], IN_TURN));
    expect(said(run)).toMatch(
      /node002 has a scheduled reboot, and it is due only in (30m|29m \d+s) \(restart-pending\)/,
    );
    expect([said(await run.resume()), calls]).toEqual([expect.stringContaining('(restart-pending)'), ['node002']]);
    await cluster.pass(1900);
    await run.resume();
    expect(calls).toEqual(['node002', 'node003']);
  });

  test('the last screen then has the command that cancels it, and the healthy members', async () => {
    const cluster = await three();
    install(cluster, '/opt/patch', (_, machine) => scheduleReboot(cluster, machine, 1800));
    const run = await runOn(cluster, playOf([{ command: '/opt/patch' }], { hosts: 'node003' }));
    const { advice, cluster: now } = recordedEnding(run.events);
    expect([advice.choices[0].command, now.view.quorumStatus.healthy]).toEqual(['ssh node003 shutdown -c', 3]);
    cancelRestarts(cluster.machine('node003'));
    expect(said(await run.resume())).toBe('');
  });

  test('a reboot that was scheduled before the run holds nothing back', async () => {
    const cluster = await three();
    for (const name of MEMBERS) scheduleReboot(cluster, cluster.machine(name), 36_000);
    await cluster.pass(5);
    const calls = install(cluster, '/opt/patch', () => {});
    expect([said(await runOn(cluster, playOf([{ command: '/opt/patch' }]))), calls.length]).toEqual(['', 3]);
  });

  test('a boot of five minutes is waited for before the next member', async () => {
    const cluster = await three();
    install(cluster, 'reboot', (_, machine) => reboot(cluster, machine, 300_000));
    const seen = watch(cluster);
    expect(said(await runOn(cluster, playOf([{ command: 'reboot' }], IN_TURN), {}, { at: seen.at }))).toBe('');
    expect([seen.fewestVoters, seen.starts.toSorted()]).toEqual([2, MEMBERS]);
  });

  test('the tasks after a reboot with poll: 0 run after it', async () => {
    const cluster = await three();
    install(cluster, '/bin/sh', (_, machine) => cluster.pass(2).then(() => reboot(cluster, machine)));
    const boots = MEMBERS.map(name => cluster.machine(name).bootId);
    const seenBoots = [];
    install(cluster, '/opt/note', (_, { bootId }) => seenBoots.push(bootId));
    const tasks = [
      { shell: 'sleep 2 && reboot', async: 60, poll: 0 },
      { wait_for_connection: { delay: 10 } },
      { command: '/opt/note', changed_when: false, check_mode: false },
    ];
    const at = ({ event }) => void (event?.type === 'confirmed' && seenBoots.splice(0));
    expect(said(await runOn(cluster, playOf(tasks), {}, { at }))).toBe('');
    expect([seenBoots.length, seenBoots.filter(boot => boots.includes(boot))]).toEqual([3, []]);
  });

  const deleteData = (cluster: MemoryCluster, machine) =>
    machine.disk.remove(`${cluster.platform.dataDirectory(machine)}/member`);
  const firstAdvice = ({ events }) => events.at(-1).advice.choices[0].command;

  test('a script on the head node that deletes all data fails, and the first advice is a snapshot', async () => {
    const cluster = await three();
    install(cluster, '/opt/everywhere', () => MEMBERS.map(name => deleteData(cluster, cluster.machine(name))));
    const run = await runOn(cluster, playOf([{ command: '/opt/everywhere' }], { hosts: head }));
    expect([run.error.code, firstAdvice(run)]).toEqual(['cluster-harmed', 'quorate run snapshot']);
    expect(said(await runOn(cluster, 'snapshot'))).toBe('');
  });

  test.each([
    [1, 'quorate run snapshot'],
    [3, 'quorate status'],
  ])('if a script deletes the data on one of %i members, the first advice is `%s`', async (voters, command) => {
    const cluster = await memoryCluster({ platform, voters });
    install(cluster, '/opt/free-space', (_, machine) => deleteData(cluster, machine));
    expect(firstAdvice(await runOn(cluster, playOf([{ command: '/opt/free-space' }])))).toBe(command);
  });

  test('a script on the head node that schedules reboots of the members does not succeed', async () => {
    const cluster = await three();
    install(cluster, '/opt/everywhere', () => MEMBERS.map(name => scheduleReboot(cluster, cluster.machine(name), 900)));
    const run = await runOn(cluster, playOf([{ command: '/opt/everywhere' }], { hosts: head }));
    expect([said(run), said(await run.resume())]).toEqual(Array(2).fill(expect.stringContaining('(restart-pending)')));
  });

  test('while a voter is down, a play of scripts is refused before it has changed any host', async () => {
    const cluster = await three();
    const calls = install(cluster, '/opt/nightly', () => {});
    cluster.machine('node003').powerOff();
    await cluster.pass(10);
    const nightly = (hosts: string) => playOf([{ command: '/opt/nightly' }], { hosts, ignore_unreachable: true });
    expect([said(await runOn(cluster, nightly('node004,node001'))), calls]).toEqual([
      expect.stringContaining('unknown-effect'),
      [],
    ]);
    expect([said(await runOn(cluster, nightly('node004,node003'))), calls]).toEqual(['', ['node004']]);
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

  test('holds the next member back if the host cannot be asked', async () => {
    const { run, calls } = await runWith((_, { lacks }) => lacks.add('list-restarts'));
    expect([said(run), calls.length]).toEqual([expect.stringMatching(/node002 does not say.*restart-pending/), 1]);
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
    const calls = install(cluster, '/bin/sh', (_, machine) => program(machine, cluster));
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
    const { run, seen } = await runWith((machine, cluster) =>
      delay(cluster, machine, { by: 'process', command: `sh -c ${script}`, seconds: 5 }),
    );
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

test('--allow accepts a reboot for later', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
  install(cluster, 'shutdown', (_, machine) => scheduleReboot(cluster, machine, 1800));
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

  const RESTART_CHRONY = { service: { name: 'chrony', state: 'restarted' } };

  test('any other unit restarts on one member at a time too', async () => {
    const { events } = await runOn(await withDocker(), playOf([RESTART_CHRONY]));
    const steps = events.map(({ type }) => type).filter(type => type === 'changing' || type === 'ended');
    expect(steps).toEqual(['changing', 'ended', 'changing', 'ended', 'changing', 'ended']);
  });

  test.each([{ service: { name: 'chrony', state: 'stopped' } }, RESTART_CHRONY, { command: 'systemctl start chrony' }])(
    'a unit that takes etcd down unknown to systemd does so on one member: %j',
    async task => {
      const cluster = await withDocker();
      const at = ({ event }) => {
        if (event?.type === 'ended' && event.status === 'changed') cluster.machine(event.where.on).stop();
      };
      const run = await runOn(cluster, playOf([task]), {}, { at });
      expect([said(run), servingHosts(cluster).length]).toEqual([expect.stringContaining('member-harmed'), 2]);
    },
  );

  test.each([RESTART_CHRONY, { command: 'systemctl start chrony' }])('%j runs beside a dead member', async task => {
    const cluster = await withDocker();
    cluster.machine('node003').powerOff();
    expect(said(await runOn(cluster, playOf([task], { hosts: 'node001,node002' })))).toBe('');
  });
});
