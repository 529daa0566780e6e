// A job occupies its channel, so it takes a second login to end it.
import { expect, test } from 'vitest';
import { Unreachable } from '../../../src/core/failure.ts';
import { ChannelLost } from '../../../src/host/transports/channel.ts';
import { Jobs } from '../../../src/host/transports/jobs.ts';

/** Interrupts a job on a host whose next logins fail in these ways. */
async function interruptJob(failures: Unreachable[]) {
  const interrupt = new AbortController();
  const reply = Promise.withResolvers();
  const host = { logins: 0, isJobRunning: false };
  const request = async (line: string) => {
    host.isJobRunning = line.startsWith('run ');
    if (host.isJobRunning) interrupt.abort();
    else reply.resolve({ state: 'done' });
    return await reply.promise;
  };
  const open = async () => {
    host.logins += 1;
    if (host.isJobRunning && failures.length > 0) throw failures.shift();
    return { usable: true, request, abandon: () => reply.reject(new ChannelLost('it was abandoned')) };
  };
  const clock = { now: () => 0, sleep: async () => {} };
  const jobs = new Jobs({ host: 'node001', clock, reconnectMs: 0, open });
  const error = await jobs.run({ id: 'task.do-1', argv: ['sleep', '60'], signal: interrupt.signal }).catch(String);
  return { ...host, error };
}

const tooSlow = new Unreachable('node001', 'it answers too slowly', undefined, 'busy');
const notEnded = { isJobRunning: true, error: expect.stringContaining('it could not be ended') };

test('a job is ended although one login to its busy host takes too long', async () => {
  expect(await interruptJob([tooSlow])).toEqual({
    logins: 3,
    isJobRunning: false,
    error: expect.stringContaining('was interrupted'),
  });
});

test('if the host stays too busy, the error says that the job was not ended', async () => {
  expect(await interruptJob([tooSlow, tooSlow])).toEqual({ logins: 3, ...notEnded });
});

test('the login that ends a job is not retried if the host is down', async () => {
  expect(await interruptJob([new Unreachable('node001', 'it is off')])).toEqual({ logins: 2, ...notEnded });
});
