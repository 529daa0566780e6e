import { describe, expect, test } from 'vitest';
import { run } from '../../../src/runner/run.ts';
import {
  actModule,
  block,
  expr,
  failModule,
  lit,
  loggingModule,
  observeModule,
  plan,
  play,
  task,
  world,
} from '../../support/world.ts';

const hosts = ['node001', 'node002', 'node003'];
const onlyOn = (host: string) => expr(scope => scope.get('inventory_hostname') === host);
const base = { span: lit(null).span, when: [], vars: new Map(), tags: [] };
const end = (of: 'host' | 'batch' | 'play', when = [lit(true)]) => ({
  ...base,
  kind: 'end' as const,
  id: 'e',
  of,
  when,
});

async function logOf(
  steps: (log: string[]) => Parameters<typeof play>[0],
  more: Parameters<typeof play>[1] = {},
  forks = 10,
) {
  const log: string[] = [];
  const outside = world({ hosts, options: { forks } });
  const { outcome } = await run(plan(play(steps(log), { hosts, ...more })), outside.deps);
  return { log, outcome, events: outside.events };
}

describe('strategy: free', () => {
  test('a host that waits does not hold up the other hosts', async () => {
    const done = Promise.withResolvers<void>();
    const waits = observeModule(async probe => {
      if (probe.name === 'node001') await done.promise;
      return {};
    });
    const last = (log: string[]) =>
      observeModule(async probe => {
        log.push(probe.name);
        if (probe.name === 'node003') done.resolve();
        return {};
      });
    const { log } = await logOf(log => [task(waits), task(last(log))], { free: true });
    expect(log).toEqual(['node002', 'node003', 'node001']);
  });

  test('at most `forks` hosts run at once', async () => {
    const { log } = await logOf(
      log => [task(loggingModule(log, 'a')), task(loggingModule(log, 'b'))],
      { free: true },
      1,
    );
    expect(log).toEqual(hosts.flatMap(host => [`a@${host}`, `b@${host}`]));
  });

  test('exceeding max_fail_percentage stops the other hosts too', async () => {
    const steps = (log: string[]) => [task(failModule, { when: [onlyOn('node001')] }), task(loggingModule(log, 'a'))];
    const { log, outcome } = await logOf(steps, { free: true, maxFailPercentage: 0 }, 1);
    expect({ log, outcome }).toEqual({ log: [], outcome: 'failed' });
  });
});

describe('meta', () => {
  test.each([
    ['host', 'node002', ['b@node001', 'b@node003']],
    ['batch', 'node002', ['b@node001', 'b@node002', 'b@node003']],
    ['batch', 'node001', []],
    ['play', 'node001', []],
  ] as const)(
    'end_%s with a condition that is true on %s skips the remaining tasks and the handlers, and names those at the end',
    async (of, host, wanted) => {
      const handled: string[] = [];
      const steps = (log: string[]) => [
        task(
          actModule(async () => ({})),
          { notify: ['h0'] },
        ),
        block([end(of, [onlyOn(host)])], { always: [] }),
        task(loggingModule(log, 'b')),
      ];
      const handlers = [task(loggingModule(handled, 'h'), { id: 'h0' })];
      const { log, outcome, events } = await logOf(steps, { handlers }, 1);
      expect({ log, outcome }).toEqual({ log: wanted, outcome: 'done' });
      expect(handled).toEqual(wanted.map(one => one.replace('b@', 'h@')));
      const ended = hosts.filter(one => !log.includes(`b@${one}`));
      expect(events.at(-1).dropped?.flatMap(dropped => dropped.hosts) ?? []).toEqual(ended);
    },
  );

  test('end_play leaves out the batches after it too', async () => {
    const { log } = await logOf(log => [task(loggingModule(log, 'a')), end('play')], { serial: [{ hosts: 1 }] });
    expect(log).toEqual(['a@node001']);
  });
});
