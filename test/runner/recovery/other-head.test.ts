// A run that began on one head node is resumed on the other one after a BCM failover.
import { expect, test } from 'vitest';
import type { StampedEvent } from '../../../src/core/event.ts';
import { Failure } from '../../../src/core/failure.ts';
import { recordedRunOf } from '../../../src/runner/journal/recorded-run.ts';
import { run } from '../../../src/runner/run.ts';
import { actModule, convergeModule, plan, play, task, type WorldOptions, world } from '../../support/world.ts';

/** Each head node has its own services, but both share BCM's configuration. */
function site() {
  const log: string[] = [];
  const services = new Map<string, string>();
  const overlay = { value: '' };
  const once = (name: string, work = async () => ({})) =>
    actModule(
      async host => {
        log.push(`${name}@${host.name}`);
        return await work();
      },
      { name, repeat: () => 'never' },
    );
  const service = convergeModule({ value: '' }, 'stopped', {
    name: 'service',
    ofHost: true,
    observe: async ({ name }) =>
      services.get(name) === 'stopped'
        ? { kind: 'same', state: null, result: { value: 'stopped' } }
        : { kind: 'differs', state: null, changes: [{ what: 'service' }] },
    apply: async ({ name }) => {
      log.push(`service@${name}`);
      services.set(name, 'stopped');
      return undefined;
    },
  });
  const on = (host: string, last: () => Promise<object>) =>
    plan(
      play(
        [
          task(once('once'), { id: 'p0.t0' }),
          task(convergeModule(overlay, 'new', { name: 'overlay' }), { id: 'p0.t1' }),
          task(service, { id: 'p0.t2' }),
          task(
            once('last', async () => ({ ...(await last()) })),
            { id: 'p0.t3' },
          ),
        ],
        { hosts: [host] },
      ),
    );
  return { log, overlay, on };
}

const journalOf = (events: ReturnType<typeof world>['events']): readonly StampedEvent[] =>
  events.map((event, index) => ({ ...event, sequence: index + 1, atMs: index }));

const heads = { active: 'headnode2', others: ['headnode'] };

async function failOver(error: Failure, more: WorldOptions = {}) {
  const { log, overlay, on } = site();
  const first = world({ hosts: ['headnode', 'headnode2'] });
  await run(
    on('headnode', async () => {
      throw error;
    }),
    first.deps,
  );
  overlay.value = 'moved on';
  log.push('failover');
  const second = world({ hosts: ['headnode', 'headnode2'], ...more });
  const recall = recordedRunOf(journalOf(first.events), heads);
  const { outcome } = await run(
    on('headnode2', async () => ({})),
    { ...second.deps, recordedRun: recall, options: { ...second.deps.options, repeat: ['p0.t3'] } },
  );
  return { outcome, log, overlay };
}

test('a resume after a failover repeats only the completed tasks that changed the former head node itself', async () => {
  const { outcome, log, overlay } = await failOver(new Failure('command-failed', 'rc 1'));
  expect(outcome).toBe('done');
  expect(log).toEqual([
    'once@headnode',
    'service@headnode',
    'last@headnode',
    'failover',
    'service@headnode2',
    'last@headnode2',
  ]);
  // An overlay belongs to BCM, not to one head node, so the resume leaves later changes to it alone.
  expect(overlay.value).toBe('moved on');
});

test('a task that was interrupted on the failed head node does not block the resume', async () => {
  const { outcome, log } = await failOver(new Failure('answer-lost', 'the connection broke'), {
    connect: async host => {
      if (host.name === 'headnode') throw new Failure('unreachable', 'headnode does not answer');
      return await world().deps.connect(host, new AbortController().signal);
    },
  });
  expect(outcome).toBe('done');
  expect(log.at(-1)).toBe('last@headnode2');
});
