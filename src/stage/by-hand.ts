// An administrator's checks and changes with etcdctl and a shell, on any stage.
import { READ_POD_LOG } from '../host/scripts/static-pod.ts';
import type { CommandResult } from '../lab/machine.ts';
import { node, type Stage, UNITS } from './stage.ts';

/** Thrown if etcd rejects a request. */
export class Refused extends Error {}

const PATIENCE_S = 60;

export async function until(stage: Pick<Stage, 'pause'>, what: string, holds: () => Promise<boolean>): Promise<void> {
  for (let waitedS = 0; !(await holds()); waitedS += 0.5) {
    if (waitedS > PATIENCE_S) throw new Error(`waited in vain until ${what}`);
    await stage.pause(0.5);
  }
}

function stdoutOf({ exitCode, stdout, stderr }: CommandResult, what: string): string {
  if (exitCode !== 0) throw new Refused(`${what} ended with ${exitCode}: ${stderr}${stdout}`);
  return stdout;
}

export const must = async (stage: Stage, host: string, ...argv: readonly string[]): Promise<string> =>
  stdoutOf(await stage.exec(host, argv), `${argv.join(' ')} on ${host}`);

/**
 * Runs etcdctl and retries on "unhealthy cluster", because etcd refuses membership changes until all voters have been
 * connected for five seconds.
 */
export async function etcdctl(stage: Stage, asked: string, ...words: readonly string[]): Promise<string> {
  let answer = await stage.etcdctl(asked, words);
  for (let tries = 0; tries < 20 && answer.stderr.includes('unhealthy cluster'); tries += 1) {
    await stage.pause(1);
    answer = await stage.etcdctl(asked, words);
  }
  return stdoutOf(answer, `etcdctl ${words.join(' ')} at ${asked}`);
}

/**
 * Runs etcdctl and parses its JSON output. IDs become hexadecimal strings, because they exceed the precision of
 * numbers.
 */
async function askJson(stage: Stage, asked: string, ...words: readonly string[]) {
  const text = await etcdctl(stage, asked, ...words, '--write-out=json');
  return JSON.parse(text.replace(/("(?:ID|leader)":)(\d+)/g, (_, name, id) => `${name}"${BigInt(id).toString(16)}"`));
}

export interface ListedMember {
  readonly id: string;
  /**
   * The node's name, derived from the last number of the address in the peer URL. Without such an address, it is the
   * URL itself.
   */
  readonly node: string;
  readonly isLearner: boolean;
}

export async function membersAt(stage: Stage, asked: string): Promise<readonly ListedMember[]> {
  const { members }: { members: { ID: string; peerURLs: string[]; isLearner?: true }[] } = await askJson(
    stage,
    asked,
    'member',
    'list',
  );
  return members.map(({ ID, peerURLs: [url = ''], isLearner = false }) => {
    const [, number] = /\.(\d):\d+$/.exec(url) ?? [];
    return { id: ID, node: number === undefined ? url : node(Number(number)), isLearner };
  });
}

export async function idOn(stage: Stage, wanted: string, asked = wanted): Promise<string> {
  const member = (await membersAt(stage, asked)).find(one => one.node === wanted);
  if (!member) throw new Refused(`${wanted} is not a member`);
  return member.id;
}

export async function statusAt(
  stage: Stage,
  asked: string,
): Promise<{ leader: string; dbSize: number; header: { revision: number } }> {
  return (await askJson(stage, asked, 'endpoint', 'status'))[0].Status;
}

export async function leaderNode(stage: Stage, asked: string): Promise<string | undefined> {
  const { leader } = await statusAt(stage, asked);
  return (await membersAt(stage, asked)).find(({ id }) => id === leader)?.node;
}

export const serves = async (stage: Stage, asked: string): Promise<boolean> =>
  (await stage.etcdctl(asked, ['get', 'health', '--command-timeout=2s'])).exitCode === 0;

export async function untilServing(stage: Stage, nodes: readonly string[]): Promise<void> {
  for (const one of nodes) await until(stage, `${one} serves`, () => serves(stage, one));
}

/** Deletes a member's data. If other members are serving, waits until they have rejected the empty member. */
export async function emptyDisk(stage: Stage, emptied: string): Promise<void> {
  await stage.loseData(emptied);
  const others = await Promise.all(stage.members.filter(one => one !== emptied).map(one => serves(stage, one)));
  const isUnit = UNITS.includes(stage.platform);
  const log = isUnit ? ['journalctl', '--unit=etcd', '--no-pager'] : ['sh', '-c', READ_POD_LOG, 'log', '200'];
  for (let waitedS = 0; others.includes(true) && waitedS < PATIENCE_S; waitedS += 0.5) {
    const { stdout } = await stage.exec(emptied, log);
    if (/has already been bootstrapped|is out of range|member count is unequal/.test(stdout)) return;
    await stage.pause(0.5);
  }
}

export const bootOf = async (stage: Stage, host: string): Promise<string> =>
  (await must(stage, host, 'cat', '/proc/sys/kernel/random/boot_id')).trim();

/** Adds a member without starting it. */
export async function addUnstartedMember(
  stage: Stage,
  added: string,
  role: 'learner' | 'voter',
  url = stage.peerUrl(added),
): Promise<void> {
  await etcdctl(
    stage,
    node(1),
    'member',
    'add',
    added,
    `--peer-urls=${url}`,
    ...(role === 'learner' ? ['--learner'] : []),
  );
}

/** Stops a member and removes it from the cluster, leaving its data in place. */
export async function removeByHand(stage: Stage, removed: string): Promise<void> {
  const id = await idOn(stage, removed, node(1));
  await stage.retire(removed);
  await etcdctl(stage, node(1), 'member', 'remove', id);
}

/** Changes a member's peer URL to one that does not resolve. */
export async function breakPeerUrl(
  stage: Stage,
  misplaced: string,
  url = stage.peerUrl(misplaced).replace(/\/\/[\d.]+/, `//wrong-${misplaced}`),
): Promise<void> {
  await etcdctl(stage, misplaced, 'member', 'update', await idOn(stage, misplaced), `--peer-urls=${url}`);
}

export async function exceedQuota(stage: Stage): Promise<void> {
  await stage.configure('quota-backend-bytes', String(16 * 2 ** 20));
  await stage.fillHistory();
}

/** Saves a snapshot on node001 and returns its path. */
export async function saveSnapshot(stage: Stage): Promise<string> {
  const path = `${stage.backupDirectory}/etcd-by-hand`;
  await must(stage, node(1), 'mkdir', '-p', '-m', '700', stage.backupDirectory);
  await etcdctl(stage, node(1), 'snapshot', 'save', path);
  return path;
}
