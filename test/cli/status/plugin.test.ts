import { expect, test } from 'vitest';
import { runAsPlugin } from '../../../src/cli/status/plugin.ts';
import { Failure } from '../../../src/core/failure.ts';
import type { Io } from '../../../src/io/io.ts';

/** A wait on this clock ends only when the test ends it. */
function plugin(check: Parameters<typeof runAsPlugin>[2], limitS?: number) {
  const lines: string[] = [];
  const waits: number[] = [];
  const timer = Promise.withResolvers<void>();
  const terminal = (write: Io['out']['write']): Io['out'] => ({ isTTY: false, columns: 80, write });
  const io: Io = {
    out: terminal(text => lines.push(text)),
    err: terminal(() => undefined),
    input: process.stdin,
    env: {},
    cwd: '/',
    packageRoot: '/',
    user: 'root',
    random: () => '00',
    catchInterrupts: () => ({ stop: new AbortController().signal, abort: new AbortController().signal }),
    clock: {
      now: () => 0,
      sleep: ms => {
        waits.push(ms);
        return timer.promise;
      },
    },
  };
  return { code: runAsPlugin(io, limitS, check), lines, waits, endWait: timer.resolve };
}

test('the monitoring plugin passes on the output and exit code of a check that ends in time', async () => {
  const { code, lines, waits } = plugin(async io => {
    io.out.write('ETCD CRITICAL - down\n');
    return 2;
  });
  expect([await code, lines, waits]).toEqual([2, ['ETCD CRITICAL - down\n'], [50_000]]);
});

test.each([new TypeError('a bug'), new Failure('task-failed', 'a bug')])(
  'the monitoring plugin reports %s as UNKNOWN, not WARNING',
  async error => {
    const { code, lines } = plugin(() => Promise.reject(error));
    expect([await code, lines]).toEqual([3, ['ETCD UNKNOWN - quorate failed: a bug\n']]);
  },
);

test('a check that hangs is stopped at the limit, and prints nothing afterwards', async () => {
  const { code, lines, waits, endWait } = plugin(async (io, over) => {
    await new Promise(resolve => over.addEventListener('abort', resolve));
    io.out.write('too late\n');
    return 0;
  }, 8);
  endWait();
  expect([await code, lines, waits]).toEqual([3, ['ETCD UNKNOWN - the check did not end within 8 s\n'], [8000]]);
});
