// A voter that a run has stopped must serve again, however it is started, unless its loss was declared or allowed.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said } from '../maintenance/watch.ts';
import { TUNE, withHiddenEffects } from './hidden-effects.ts';

const PATCH = { name: 'Patch', command: `${TUNE} harmless`, register: 'patch' };
const BREAK = { command: `${TUNE} stops` };

async function site(platform, options = {}) {
  const cluster = await memoryCluster({ platform, voters: 3, ...options });
  const effects = withHiddenEffects(cluster);
  const [stop, start] = ['stopped', 'started'].map(state =>
    platform === 'kubeadm' ? { etcd_pod: { state } } : { systemd_service: { name: 'etcd', state } },
  );
  const run = (play, how) => runOn(cluster, `- ${JSON.stringify({ hosts: 'node003', ...play })}\n`, {}, how);
  return { cluster, effects, stop, start, run };
}

describe.each(MACHINES)('on %s', platform => {
  test('a run fails if a rescue skips the start', async () => {
    const { stop, start, run } = await site(platform);
    const tasks = [{ block: [stop, BREAK, { command: 'test -e /patched' }, start], rescue: [{ ping: {} }] }];
    expect((await run({ tasks })).error?.message).toMatch(/^all tasks are done, but .* from 1 to 0/);
  });

  test('a run fails if etcd does not come up after the reboot', async () => {
    const { stop, run } = await site(platform);
    expect((await run({ tasks: [stop, BREAK, { reboot: {} }] })).error?.message).toMatch(/^all tasks are done, but/);
  });

  test('a voter may stay stopped if the play declares that', async () => {
    const { stop, run } = await site(platform);
    expect(said(await run({ lowers_fault_tolerance: true, tasks: [stop, PATCH] }))).toBe('');
  });
});

test('an allowed stop excuses the voter only if the plan has no start', async () => {
  const outcomeWith = async more => {
    const { stop, start, run } = await site('systemd');
    return (await run({ hosts: 'node001', tasks: [stop, PATCH, ...more(start)] }, { allow: ['leader'] })).outcome;
  };
  expect(await outcomeWith(() => [])).toBe('done');
  expect(await outcomeWith(start => [{ ...start, when: 'patch.rc != 0' }])).toBe('failed');
});
