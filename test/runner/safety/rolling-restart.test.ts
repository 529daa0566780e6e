import { describe, expect, test } from 'vitest';
import type { MembershipView, Risk } from '../../../src/core/guard.ts';
import type { ActModule } from '../../../src/core/module.ts';
import type { Play, Task } from '../../../src/core/plan.ts';
import { run } from '../../../src/runner/run.ts';
import { access, actModule, convergeModule, eventsOf, guardOf, plan, play, task, world } from '../../support/world.ts';

const HOSTS = ['node001', 'node002', 'node003'];
const restart = (host: string): Risk => ({
  kind: 'service',
  effect: 'restart',
  hosts: [host],
  together: false,
  access,
});

/** A cluster whose members are down for three checks after a restart. It logs all changes. */
function cluster(leader = 'node001') {
  const log: string[] = [];
  let leads = leader;
  let away = { host: '', looks: 0 };
  const view = (): MembershipView => {
    away = { ...away, looks: away.looks - 1 };
    const isAway = (name: string) => away.host === name && away.looks > 0;
    if (away.looks === 0) log.push(`${away.host} is back`);
    const members = HOSTS.map((name, i) => ({
      id: `id${i + 1}`,
      name,
      role: 'voter' as const,
      health: isAway(name) ? ('unhealthy' as const) : ('healthy' as const),
      leader: name === leads,
      peerUrl: `https://${name}:2380`,
    }));
    const healthy = members.filter(({ health }) => health === 'healthy').length;
    return {
      clusterId: 'c',
      members,
      quorumStatus: { voters: 3, healthy, learners: 0, quorum: 2, spareVoters: healthy - 2 },
    };
  };
  const inner = guardOf('fragile', view);
  return {
    log,
    restarts: (host: string) => {
      log.push(`restart ${host}${host === leads ? ', which leads' : ''}`);
      away = { host, looks: 4 };
    },
    guard: {
      ...inner,
      judge: async (...[risk, context]: Parameters<typeof inner.judge>) => ({
        ...(await inner.judge(risk, context)),
        ...(context.probe.check ? {} : { seen: view() }),
      }),
    },
    transferLeadership: async (_host: unknown, _access: unknown, to: string) => {
      leads = HOSTS[Number(to.slice(2)) - 1] ?? '';
      log.push(`${leads} leads`);
    },
  };
}

type Cluster = ReturnType<typeof cluster>;

const apply =
  (seen: Cluster): ActModule['apply'] =>
  async host => {
    seen.restarts(host.name);
    return {};
  };

async function runOn(seen: Cluster, tasks: readonly Task[], more: Partial<Play> = {}, check = false) {
  const outside = world({ hosts: HOSTS, groups: { etcd: HOSTS }, guard: seen.guard, options: { yes: true, check } });
  const deps = { ...outside.deps, transferLeadership: seen.transferLeadership };
  const { outcome } = await run(plan(play(tasks, { hosts: HOSTS, ...more })), deps);
  return { outcome, events: outside.events };
}

const ROLLING = [
  'restart node001',
  'node001 is back',
  'restart node003',
  'node003 is back',
  'node001 leads',
  'restart node002',
  'node002 is back',
];

describe('a restart of etcd on several hosts', () => {
  const restarts = (seen: Cluster, more = {}) =>
    actModule(apply(seen), { guarded: true, risks: (_params, host) => [restart(host)], ...more });

  test.each([
    ['a task', (seen: Cluster) => [[task(restarts(seen))], {}] as const],
    [
      'a command, which is guarded by its words',
      (seen: Cluster) => [[task(restarts(seen, { guarded: false }))], {}] as const,
    ],
    [
      'a handler',
      (seen: Cluster) =>
        [
          [
            task(
              actModule(async () => ({})),
              { notify: ['h'] },
            ),
          ],
          { handlers: [task(restarts(seen), { id: 'h' })] },
        ] as const,
    ],
    ['a play with serial: 1', (seen: Cluster) => [[task(restarts(seen))], { serial: [{ hosts: 1 }] }] as const],
  ])('restarts one member at a time, and waits until it is healthy: %s', async (what, parts) => {
    const seen = cluster('node002');
    const [tasks, more] = parts(seen);
    expect((await runOn(seen, tasks, more)).outcome).toBe('done');
    // Batches of one host follow the order of the play. Leadership is still moved before the leader restarts.
    const isSerial = what.includes('serial');
    expect(seen.log).toEqual(
      isSerial
        ? [...ROLLING.slice(0, 2), 'node001 leads', 'restart node002', 'node002 is back', ...ROLLING.slice(2, 4)]
        : ROLLING,
    );
  });

  test('is planned one member at a time, with leadership moved before the leader restarts', async () => {
    const seen = cluster('node002');
    const { events } = await runOn(seen, [task(restarts(seen))], {}, true);
    const [course] = eventsOf(events, 'planned-changes');
    expect(course?.steps.map(({ host, verdict }) => `${host}: ${verdict.risk.kind}, ${verdict.reason}`)).toEqual([
      'node001: service, it is fragile',
      'node003: service, it is fragile',
      'node002: leadership, node002 is the leader: leadership moves to node001 before it restarts',
      'node002: service, it is fragile',
    ]);
    expect(seen.log).toEqual([]);
  });

  test('restarts nothing if the units are already in the desired state', async () => {
    const seen = cluster();
    const expectedRisks = () => [restart('')];
    const there = convergeModule({ value: 'new' }, 'new', {
      guarded: true,
      expectedRisks,
      risks: () => [restart('node001')],
    });
    expect((await runOn(seen, [task(there)])).outcome).toBe('done');
    expect(seen.log).toEqual([]);
  });

  test('does not move leadership if the play has only one host', async () => {
    const seen = cluster();
    await runOn(seen, [task(restarts(seen))], { hosts: ['node001'] });
    expect(seen.log).toEqual(['restart node001, which leads', 'node001 is back']);
  });
});
