// Exit 0 must still be true two minutes later, however long BCM takes to act on a commit.
import { crc32 } from 'node:zlib';
import { expect } from 'vitest';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { MemoryRun, ProcessOptions } from '../../../src/test-driver/memory-run.ts';

/** The article's delay of a stop, its delay of a restart of all voters, and the one in BCM's manual. */
export const CMDAEMON_DELAYS_S = [1, 11, 30];

export const servingHosts = (cluster: MemoryCluster): string[] => cluster.healthyVoters.map(({ host }) => host.name);

/** Returns the names of the healthy voters as a run has last reported them. Without a quorum, none serves. */
function reportedVoters({ events }: MemoryRun): string[] {
  const views = events.flatMap(event => (event.type === 'seen' || event.type === 'membership' ? [event.view] : []));
  const last = views.at(-1);
  const members = last && last.quorumStatus.spareVoters >= 0 ? last.members : [];
  return members.filter(({ role, health }) => role === 'voter' && health === 'healthy').map(({ name }) => name);
}

/**
 * In a sweep, gives CMDaemon one of its delays during a run and its resumes, chosen by the name of the test. Two minutes
 * after a success, the voters must serve that served at its end, and those that it has reported as healthy.
 */
export async function withLastingSuccess(
  cluster: MemoryCluster,
  { check, cmdaemonDelayS }: ProcessOptions & { readonly cmdaemonDelayS?: number },
  start: () => Promise<MemoryRun>,
): Promise<MemoryRun> {
  const { testPath = '', currentTestName = '' } = expect.getState();
  if (!testPath.endsWith('.sweep.test.ts') || check) return await start();
  const usual = cluster.bcm.state.faults.delay;
  // A test that slows BCM down by itself has chosen its delay.
  const isFree = usual === 1 && cluster.bcm.state.faults.slowdown === 1;
  const drawn = cmdaemonDelayS ?? CMDAEMON_DELAYS_S[crc32(currentTestName) % CMDAEMON_DELAYS_S.length];
  const delay = isFree && drawn ? drawn : usual;
  cluster.bcm.state.faults.delay = delay;
  const run = await start();
  if (run.outcome === 'done') {
    const atEnd = servingHosts(cluster);
    await cluster.pass(120);
    const story = `two minutes after a success, with a delay of ${delay} s`;
    expect(servingHosts(cluster), story).toEqual(expect.arrayContaining(atEnd));
    expect(
      cluster.healthyVoters.map(({ settings }) => settings.name),
      story,
    ).toEqual(expect.arrayContaining(reportedVoters(run)));
  }
  cluster.bcm.state.faults.delay = usual;
  return { ...run, resume: (options = {}) => withLastingSuccess(cluster, options, () => run.resume(options)) };
}
