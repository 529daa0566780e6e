// A command of unknown effect may stop the member on its host. If it runs on all etcd hosts, it must not stop them all.
import { describe, expect, test, vi } from 'vitest';
import type { RunEvent } from '../../../src/core/event.ts';
import type { MembershipView } from '../../../src/core/guard.ts';
import { recordedRunOf } from '../../../src/runner/journal/recorded-run.ts';
import { actModule, convergeModule, eventsOf, expr, guardOf, lit, runSteps, task } from '../../support/world.ts';

const HOSTS = ['node001', 'node002', 'node003'];

/** Three voters, with a log of changes. `awayFor` is the number of checks until a stopped voter is back. */
function cluster(awayFor = Number.POSITIVE_INFINITY) {
  const away = new Map<string, number>();
  const log: string[] = [];
  let [running, peak] = [0, 0];
  const view = (): MembershipView => {
    const members = HOSTS.map(name => {
      const left = away.get(name) ?? 0;
      away.set(name, left - 1);
      const health = left > 0 ? ('unhealthy' as const) : ('healthy' as const);
      return {
        id: name,
        name,
        role: 'voter' as const,
        health,
        leader: name === 'node001',
        peerUrl: `https://${name}:2380`,
      };
    });
    const healthy = members.filter(({ health }) => health === 'healthy').length;
    return {
      clusterId: 'c',
      members,
      quorumStatus: { voters: 3, healthy, learners: 0, quorum: 2, spareVoters: healthy - 2 },
    };
  };
  /** `stops`: the hosts on which it stops etcd. */
  const runOn = async (host: string, stops: readonly string[]) => {
    running += 1;
    peak = Math.max(peak, running);
    await Promise.resolve();
    log.push(host);
    if (stops.includes(host)) away.set(host, awayFor);
    running -= 1;
  };
  const command = (stops: readonly string[]) =>
    actModule(
      async ({ name }) => {
        await runOn(name, stops);
        return {};
      },
      { risks: () => [{ kind: 'opaque', command: '/root/x.sh' }], repeat: () => 'never' },
    );
  return { view, away, runOn, command, log, peak: () => peak };
}

const world = ({ view }: ReturnType<typeof cluster>, allow: readonly string[] = []) => ({
  hosts: HOSTS,
  groups: { etcd: HOSTS },
  guard: guardOf('refused', view),
  options: { allow, forks: 10 },
});

test('an unknown command that stops etcd is not run on the next host', async () => {
  const seen = cluster();
  const { outcome, events } = await runSteps([task(seen.command(HOSTS), { name: 'x' })], world(seen));
  expect([outcome, seen.log]).toEqual(['refused', ['node001']]);
  const [error] = eventsOf(events, 'ended').flatMap(event => event.error ?? []);
  expect(error?.message).toContain('x stopped a voter on node001, and may do the same here: ');
});

test('a custom converge module that stops etcd is not run on the next host', async () => {
  const seen = cluster();
  const state = { value: 'old' };
  const module = convergeModule(state, 'new', {
    risks: () => [{ kind: 'opaque', command: 'own' }],
    apply: async host => {
      await seen.runOn(host.name, HOSTS);
      return undefined;
    },
  });
  expect((await runSteps([task(module, { name: 'x' })], world(seen))).outcome).toBe('refused');
  expect(seen.log).toEqual(['node001']);
});

test('an unknown command that restarts etcd runs on the next host once the member is back', async () => {
  const seen = cluster(3);
  const { outcome } = await runSteps([task(seen.command(HOSTS))], world(seen));
  expect([outcome, seen.log, seen.peak()]).toEqual(['done', HOSTS, 1]);
});

test('a later unknown command is refused while a stopped voter is down, unless --allow accepts that', async () => {
  const tasks = (seen: ReturnType<typeof cluster>) => [task(seen.command(['node003'])), task(seen.command([]))];
  const refused = cluster();
  expect((await runSteps(tasks(refused), world(refused))).outcome).toBe('refused');
  expect(refused.log).toEqual(HOSTS);
  const accepted = cluster();
  expect((await runSteps(tasks(accepted), world(accepted, ['lost-quorum', 'voters-down']))).outcome).toBe('done');
});

test('an unknown command runs on all hosts at once if it is declared to only read, or on hosts without etcd', async () => {
  const looks = cluster();
  await runSteps([task(looks.command([]), { changedWhen: [lit(false)], checkMode: lit(false) })], world(looks));
  const elsewhere = cluster();
  await runSteps([task(elsewhere.command([]))], { ...world(elsewhere), groups: {} });
  expect([looks.peak(), elsewhere.peak()]).toEqual([3, 3]);
});

test('`changed_when: false` alone does not let a command stop a second member', async () => {
  const seen = cluster();
  const quiet = task(seen.command(['node001', 'node002', 'node003']), { changedWhen: [lit(false)] });
  expect([(await runSteps([quiet], world(seen))).outcome, seen.log]).toEqual(['refused', ['node001']]);
});

test('an unknown command may run on the host of the stopped member, because it may start it again', async () => {
  const seen = cluster();
  const alone = { ...world(seen), hosts: ['node001'] };
  const starts = actModule(async () => ({ started: seen.away.delete('node001') }), {
    risks: () => [{ kind: 'opaque', command: 'start.sh' }],
  });
  expect((await runSteps([task(seen.command(['node001'])), task(starts)], alone)).outcome).toBe('done');
});

/** Commands, each on one host; a `!` marks the one that stops the member on node001. */
test.each<[string, string, number]>([
  ['node001 node001 node001 node001', 'done', 3],
  ['head head head head', 'done', 3],
  ['node001 node002 node003', 'done', 5],
])('unknown commands on "%s" end as %s, and the members are read %d times', async (commands, outcome, reads) => {
  expect(await runSeries(commands)).toEqual({ outcome, reads, ran: commands.split(' ').length });
});

test.each(['node001! node001 node001', 'node001! head node001', 'head! head head'])(
  '%s: all commands run, and the run fails because the member stays down',
  async commands => {
    expect(await runSeries(commands)).toMatchObject({ outcome: 'failed', ran: 3 });
  },
);

test.each(['node001! node001 node002', 'node001 node001! head node002', 'head! head node002', 'node002 head! node002'])(
  'in the series of commands "%s", the last is refused because an earlier one has stopped a voter',
  async commands => {
    expect(await runSeries(commands)).toMatchObject({ outcome: 'refused', ran: commands.split(' ').length - 1 });
  },
);

async function runSeries(commands: string) {
  const seen = cluster();
  const view = vi.fn(seen.view);
  const tasks = commands.split(' ').map(word => {
    const apply = () => seen.runOn('node001', word.endsWith('!') ? HOSTS : []).then(() => ({}));
    const module = actModule(apply, { risks: () => [{ kind: 'opaque', command: word }] });
    return task(module, { delegateTo: lit(word.replace('!', '')), runOnce: lit(true) });
  });
  const { outcome } = await runSteps(tasks, { ...world({ ...seen, view }), hosts: [...HOSTS, 'head'] });
  return { outcome, reads: view.mock.calls.length, ran: seen.log.length };
}

describe('a resume after an unknown command on an etcd host', () => {
  /** Stops etcd on node001 and is refused on node002. `resume` continues from the events that `kept` selects. */
  async function refusedRun(kept = (events: readonly RunEvent[]) => events) {
    const seen = cluster();
    const stops = [...HOSTS];
    const tasks = [task(seen.command(stops), { name: 'x' })];
    const journal = [...kept((await runSteps(tasks, world(seen))).events)];
    const resume = async (allow: readonly string[] = []) => {
      const recordedRun = recordedRunOf(journal.map((event, sequence) => ({ ...event, sequence, atMs: 0 })));
      const options = { allow, assumeDone: ['x'] };
      const { outcome, events } = await runSteps(tasks, { ...world(seen), options, recordedRun });
      journal.push(...events);
      return outcome;
    };
    return { seen, stops, resume };
  }

  test.each<[string, RunEvent['type']]>([
    ['was killed during the command', 'watching'],
    ['was killed after the command', 'ended'],
    ['was refused', 'run-ended'],
  ])(
    'refuses the command on the next host if the run %s with a voter stopped, and so does a second resume',
    async (_, last) => {
      const { seen, resume } = await refusedRun(events =>
        events.slice(0, events.findIndex(({ type }) => type === last) + 1),
      );
      expect([await resume(), await resume(), seen.log]).toEqual(['refused', 'refused', ['node001']]);
    },
  );

  test('runs the command on the remaining hosts once the stopped voter is back', async () => {
    const { seen, stops, resume } = await refusedRun();
    seen.away.clear();
    stops.length = 0;
    expect([await resume(), seen.log]).toEqual(['done', HOSTS]);
  });

  test('runs the command on the remaining hosts with --allow lost-quorum', async () => {
    const { seen, resume } = await refusedRun();
    await resume(['lost-quorum']);
    expect(seen.log).toEqual(HOSTS);
  });

  test('finds in the journal that a voter which was already down was never watched, and that the watch has ended', async () => {
    const seen = cluster();
    seen.away.set('node003', Number.POSITIVE_INFINITY);
    const onFirstHost = [expr(scope => scope.get('inventory_hostname') === 'node001')];
    const { events } = await runSteps([task(seen.command([]), { when: onFirstHost })], world(seen, ['unknown-effect']));
    const watched = eventsOf(events, 'watching').map(({ voters }) => voters.map(({ on }) => on));
    expect(watched).toEqual([['node001', 'node002'], []]);
  });
});

test('a run keeps watching a voter until the command on its host is checked, even if it reads the members for another host', async () => {
  const seen = cluster();
  const stopOn = (host: string) => task(seen.command(HOSTS), { delegateTo: lit(host), runOnce: lit(true) });
  const { events } = await runSteps(['node001', 'node002', 'node002'].map(stopOn), world(seen, ['lost-quorum']));
  const watched = eventsOf(events, 'watching').map(({ voters }) =>
    voters
      .map(({ id }) => id.at(-1))
      .sort()
      .join(''),
  );
  expect(watched).toEqual(['123', '1', '123', '12']);
});

test('an unknown command does not run on the next host if a voter that had recovered is stopped again', async () => {
  const seen = cluster();
  const commandOn = (host: string, awayFor?: number) => {
    const apply = async () => {
      seen.log.push(host);
      if (awayFor) seen.away.set('node001', awayFor);
      return {};
    };
    const module = actModule(apply, { risks: () => [{ kind: 'opaque', command: 'x' }] });
    return task(module, { delegateTo: lit(host), runOnce: lit(true) });
  };
  const tasks = [commandOn('head', 3), commandOn('node001', Number.POSITIVE_INFINITY), commandOn('node002')];
  const { outcome } = await runSteps(tasks, { ...world(seen), hosts: [...HOSTS, 'head'] });
  expect([outcome, seen.log]).toEqual(['refused', ['head', 'node001']]);
});

describe('an unknown command, while a voter is down and none is spare,', () => {
  async function runOn(host: string, more = {}, options = {}) {
    const seen = cluster();
    seen.away.set('node003', Number.POSITIVE_INFINITY);
    const base = world(seen);
    const outside = { ...base, options: { ...base.options, ...options }, play: { hosts: [host] } };
    const { outcome, events } = await runSteps([task(seen.command([]), more)], outside);
    return { outcome, ran: seen.log, end: events.at(-1) };
  }

  test.each([[{ yes: true }], [{ check: true }]])("is refused on a healthy voter's host: %j", async options => {
    const { outcome, ran, end } = await runOn('node001', {}, options);
    expect([outcome, ran]).toEqual(['refused', []]);
    expect(end.error.message).toMatch(
      /with node003 down the cluster cannot lose the voter on node001 \(unknown-effect\)/,
    );
    expect(end.next.at(-1)).toBe('quorate run site.yml --allow unknown-effect');
  });

  test('is refused with `changed_when: false` alone, and the refusal names the pair that declares a read', async () => {
    const { outcome, end } = await runOn('node001', { changedWhen: [lit(false)] });
    expect(outcome).toBe('refused');
    expect(end.error.hint).toContain('`changed_when: false` and `check_mode: false`');
  });

  test.each([
    ['with its --allow', 'node001', {}, { allow: ['unknown-effect'] }],
    ['on the broken host', 'node003', {}, {}],
    ['if it is declared to only read', 'node001', { changedWhen: [lit(false)], checkMode: lit(false) }, {}],
  ])('runs %s', async (_, host, more, options) => {
    expect(await runOn(host, more, options)).toMatchObject({ outcome: 'done', ran: [host] });
  });
});

test('an unknown command may run on the only member of a healthy cluster', async () => {
  const seen = cluster();
  const view = () => {
    const [member] = seen.view().members;
    const quorumStatus = { voters: 1, healthy: 1, learners: 0, quorum: 1, spareVoters: 0 };
    return { clusterId: 'c', members: [member], quorumStatus };
  };
  const alone = { ...world({ ...seen, view }), play: { hosts: ['node001'] } };
  expect((await runSteps([task(seen.command([]))], alone)).outcome).toBe('done');
});

describe('a loop on the members', () => {
  const LOOP = { list: lit([1, 2, 3]), variable: 'item' };

  test('runs all items on one host before the next has its turn', async () => {
    const seen = cluster();
    expect((await runSteps([task(seen.command([]), { loop: LOOP })], world(seen))).outcome).toBe('done');
    expect(seen.log).toEqual(HOSTS.flatMap(host => [host, host, host]));
  });

  test('does not reach the next host after it has stopped the first member', async () => {
    const seen = cluster();
    expect((await runSteps([task(seen.command(HOSTS), { loop: LOOP })], world(seen))).outcome).toBe('refused');
    expect(new Set(seen.log)).toEqual(new Set(['node001']));
  });

  test('lets the other hosts go on while it pauses', async () => {
    const seen = cluster();
    await runSteps([task(seen.command([]), { loop: { ...LOOP, pause: lit(1) } })], world(seen));
    expect(seen.log.slice(0, 3)).toEqual(HOSTS);
  });
});

describe('a module with a check mode', () => {
  async function edit(differsOn: readonly string[], foreseesExactly = true) {
    const seen = cluster();
    const view = vi.fn(seen.view);
    const module = actModule(({ name }) => seen.runOn(name, []).then(() => ({})), {
      risks: () => [{ kind: 'opaque', command: 'lineinfile' }],
      foresee: async ({ name }) => ({ changed: differsOn.includes(name) }),
      foreseesExactly: () => foreseesExactly,
    });
    const { outcome } = await runSteps([task(module)], world({ ...seen, view }));
    return { outcome, ranOn: seen.log, reads: view.mock.calls.length };
  }

  test('with nothing to change takes no turn, and the members are not read', async () => {
    expect(await edit([])).toEqual({ outcome: 'done', ranOn: [], reads: 0 });
  });

  test('runs only where it has something to change', async () => {
    expect(await edit(['node002'])).toMatchObject({ outcome: 'done', ranOn: ['node002'] });
  });

  test('is trusted only if its check mode is exact', async () => {
    expect(await edit([], false)).toMatchObject({ outcome: 'done', ranOn: HOSTS });
  });
});
