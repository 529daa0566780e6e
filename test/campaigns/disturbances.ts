// Disturbs a practice cluster between the kill of a run and its resume, and records what the resume must not lose.
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { type Finished, succeeded, type TestLab } from '../support/lab.ts';
import type { Assets } from '../support/losses.ts';
import { addressOf, cmsh, memberId, runPlaybook } from '../support/runs.ts';
import { NODES, waitsOf } from './faults/prepared.ts';
import { pick } from './random.ts';

const PREFIX = 'disturbance/';
/** A node that no scenario uses. */
const SPARE = 'node005';
/** Longer than the longest pause between two actions of the stand-in for CMDaemon. */
const QUIET_MS = 5000;

const etcdctl = (lab: TestLab, node: string, words: string): Promise<Finished> =>
  lab.exec(node, ['bash', '--login', '-c', `module load etcd && etcdctl --command-timeout=2s ${words}`]);
const told = (what: string, { exitCode }: { readonly exitCode: number }): string =>
  exitCode === 0 ? what : `${what}, in vain`;

export class DisturbedLab {
  readonly #lab: TestLab;
  readonly #random: () => number;
  readonly #acknowledged: string[] = [];

  constructor(lab: TestLab, random: () => number) {
    this.#lab = lab;
    this.#random = random;
  }

  /** Applies one of the currently possible disturbances, followed by a client write. Returns its description. */
  async disturb(): Promise<string> {
    const voters = [...(await this.assets()).voters.values()];
    const answers = await Promise.all(NODES.map(node => this.#lab.exec(node, ['true'])));
    const on = NODES.filter((_, i) => answers[i]?.exitCode === 0);
    const off = NODES.filter(node => !on.includes(node));
    const die = (): Promise<string> =>
      this.#fault(pick(['power-off', 'cut'], this.#random), [pick(on.slice(0, 3), this.#random)]);
    const withQuorum = [async () => 'nothing', die, () => this.#add(voters), () => this.#remove(voters)];
    const others = voters.length > 0 ? withQuorum : [die];
    const what =
      off.length > 0 && this.#random() < 0.7 ? await this.#fault('power-on', off) : await pick(others, this.#random)();
    return `${what}${(await this.#write()) ? ', then a write' : ''}`;
  }

  /** Waits for the cluster to settle first. A voter is healthy if it answers a linearizable read itself. */
  async assets(): Promise<Assets> {
    let before = await this.#look();
    for (let looks = 0; looks < 20; looks += 1) {
      await sleep(QUIET_MS);
      const now = await this.#look();
      if (isDeepStrictEqual(now, before)) return now;
      before = now;
    }
    throw new Error('the cluster does not come to rest');
  }

  async #look(): Promise<Assets> {
    const reads = NODES.map(async node => ({
      node,
      ...(await etcdctl(this.#lab, node, `get --prefix ${PREFIX} -w fields`)),
    }));
    const serving = (await Promise.all(reads)).filter(({ exitCode }) => exitCode === 0);
    const field = (name: string, text: string): string => new RegExp(`"${name}" : (\\d+)`).exec(text)?.[1] ?? '';
    return {
      keys: this.#acknowledged.filter(key => serving.every(({ stdout }) => stdout.includes(`"${key}"`))),
      voters: new Map(serving.map(({ node, stdout }) => [field('MemberID', stdout), node])),
      clusters: new Set(serving.map(({ stdout }) => field('ClusterID', stdout))).size,
    };
  }

  async #fault(fault: string, nodes: readonly string[]): Promise<string> {
    for (const node of nodes) succeeded(await this.#lab.lab('fault', fault, node));
    return `${fault} ${nodes.join(' ')}`;
  }

  async #write(): Promise<boolean> {
    const [node] = (await this.assets()).voters.values();
    const key = `${PREFIX}${this.#acknowledged.length}`;
    if (node === undefined || (await etcdctl(this.#lab, node, `put ${key} written`)).exitCode !== 0) return false;
    this.#acknowledged.push(key);
    return true;
  }

  /** Adds either a learner with etcdctl, or a voter with a separate run. */
  async #add([asked = '']: readonly string[]): Promise<string> {
    if (this.#random() < 0.5) {
      const words = `member add ${SPARE} --learner --peer-urls=https://${addressOf(SPARE)}:2380`;
      return told(`the learner ${SPARE} added`, await etcdctl(this.#lab, asked, words));
    }
    const inputs = [`node=${SPARE}`, 'even=true', ...(await waitsOf('add-member'))].flatMap(input => ['-e', input]);
    return told(`the voter ${SPARE} added`, await runPlaybook(this.#lab, ['add-member', ...inputs]));
  }

  async #remove(voters: readonly string[]): Promise<string> {
    const node = pick(voters, this.#random);
    const asked = voters.find(other => other !== node) ?? node;
    const removed = await etcdctl(this.#lab, asked, `member remove ${await memberId(this.#lab, asked, node)}`);
    if (removed.exitCode === 0)
      await cmsh(this.#lab, `configurationoverlay; use kube-default-etcd; removefrom nodes ${node}; commit`);
    return told(`${node} removed`, removed);
  }
}
