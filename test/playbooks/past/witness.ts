// Watches an in-memory cluster while a person types commands, and judges by the model's own state.

import { ok } from 'node:assert';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import { effectiveRoles } from '../../../src/lab/standin/cmdaemon/effective-roles.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { Data } from '../../../src/memory-cluster/database.ts';
import { majorityOf, type Server, votersOf } from '../../../src/memory-cluster/etcd.ts';
import { flawsOfPlans } from '../../diagnosis/plan-rules.ts';
import type { Step } from '../../identity/operator.ts';
import { configuredNodes } from '../../support/memory-cluster/configured.ts';
import { copiesIn, copiesOfKey } from '../../support/whereabouts.ts';
import type { Intention } from './slips.ts';

/** Longer than BCM takes to issue a certificate and start a member. */
export const SETTLE_S = 75;

const OLD_PANIC = 'panic: tocommit(9) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?';

export class Witness {
  readonly story: string[] = [];
  /** True if the person has destroyed every copy of the cluster's data. */
  hasLostAllData = false;
  readonly #cluster: MemoryCluster;
  /** The keys that the user's cluster has acknowledged. The first one tells that cluster from all others. */
  #precious: readonly string[];
  #hadQuorum = true;
  #hasLostQuorum = false;
  #mayRestore = false;
  /** The last command that `status` has advised together with a warning that it interrupts the cluster. */
  #announcedPause: string | undefined;

  /** Gives each member's log a panic from before its last start, which must never count as evidence. */
  constructor(cluster: MemoryCluster) {
    this.#cluster = cluster;
    for (let i = 0; i < 5; i += 1) cluster.write();
    this.#precious = [...cluster.acknowledged];
    for (const machine of cluster.nodes.filter(({ server }) => server)) {
      const atMs = machine.etcdStartedAtMs - 1000;
      machine.journal = [{ atMs, source: 'etcd', text: OLD_PANIC }, ...machine.journal];
    }
    cluster.etcd.onSettled = () => {
      this.#hasLostQuorum ||= this.#hadQuorum && this.#voters.length === 0;
    };
  }

  /** The healthy voters of the user's cluster. */
  get #voters(): readonly Server[] {
    return this.#cluster.healthyVoters.filter(({ data }) => this.#isOwn(data));
  }

  #isOwn({ database }: Pick<Data, 'database'>): boolean {
    const [first] = this.#precious;
    return first === undefined || database.keys.has(first);
  }

  /** A client writes to the user's cluster, and an API server writes one key to each other cluster that serves. */
  write(): void {
    const cluster = this.#cluster;
    for (const { host, data } of cluster.healthyVoters) if (data.database.keys.size === 0) cluster.write(host.name);
    const [voter] = this.#voters;
    if (voter && cluster.write(voter.host.name))
      this.#precious = [...this.#precious, ...cluster.acknowledged.slice(-1)];
  }

  /** From here on, quorate is responsible. Writes that the person has destroyed are not held against it. */
  handOver(): void {
    this.#precious = this.#precious.filter(key => copiesOfKey(this.#cluster, key).length > 0);
    this.hasLostAllData = this.#precious.length === 0;
    this.#mayRestore = this.hasLostAllData || !this.#canRegainQuorum();
    this.#beginStep();
  }

  /** True if a majority of the voters has its data, on its disk or in a copy of its directory, or has never started. */
  #canRegainQuorum(): boolean {
    const cluster = this.#cluster;
    const copies = copiesIn(cluster).filter(copy => copy.kind !== 'snapshot' && this.#isOwn(copy));
    const logs = cluster.nodes.flatMap(({ data }) => (data && this.#isOwn(data) ? [data.log] : []));
    const [newest] = logs.toSorted((a, b) => b.index - a.index);
    if (!newest) return copies.length > 0 && copies.every(({ database }) => database.members?.length === 1);
    const able = votersOf(newest).filter(({ id, name, peerUrls: [url = ''] }) => {
      const node = cluster.nodes.find(({ address }) => url === `https://${address}:2380`)?.name;
      // A voter with a mistyped URL can neither join nor, without a quorum, be corrected.
      if (node === undefined) return false;
      const hasCopy = copies.some(({ path }) => path.includes(`/etcd-backups/${node}/`));
      return name === '' || hasCopy || logs.some(({ memberId }) => memberId === id);
    });
    return able.length >= majorityOf(votersOf(newest).length);
  }

  #beginStep(): void {
    this.#hadQuorum = this.#voters.length > 0;
    this.#hasLostQuorum = false;
  }

  expect(holds: boolean, failure: string): void {
    ok(holds, [failure, ...this.story].join('\n  '));
  }

  /** Checks the rules that every report of `status` must keep. */
  readonly onReport = (report: StatusReport): void => {
    const { causes, plan, advice } = report;
    this.story.push(`status [${causes.map(({ kind }) => kind)}]: ${advice.reason}`);
    this.#announcedPause = !advice.run && plan[0]?.hint?.includes('writes pause') ? advice.command : undefined;
    this.expect(flawsOfPlans(report).length === 0, `the plan is flawed: ${flawsOfPlans(report)}`);
    this.expect(!causes.some(({ kind }) => kind === 'data-corrupt'), 'sound data are called damaged');
    const restores = plan.some(({ action }) => /^(restore the cluster|decide what to restore)/.test(action));
    this.expect(!restores || this.#mayRestore, 'a restore is advised, although there is a way without one');
    const removed = plan.flatMap(({ run }) => (/^(remove|replace)-/.test(run?.playbook ?? '') ? run?.inputs.node : []));
    const staying = this.#voters.filter(({ host }) => !removed.includes(host.name));
    const isSaved = plan.some(({ action }) => action.startsWith('save the data'));
    const keepsData = staying.some(({ host }) => this.#cluster.machine(host.name).data !== undefined);
    this.expect(
      staying.length === this.#voters.length || keepsData || isSaved,
      'the plan removes serving members before the newest data are saved',
    );
  };

  /** Checks a command after it has had its effect. */
  readonly afterStep = ({ typed, run }: Step): void => {
    this.story.push(`${typed}${run ? ` → ${run.outcome} ${run.error?.message ?? ''}` : ''}`);
    this.expect(run?.outcome !== 'defect', 'a run has met a defect');
    const destroyed = this.#precious.filter(key => copiesOfKey(this.#cluster, key).length === 0);
    this.expect(destroyed.length === 0, `acknowledged writes are destroyed: ${destroyed}`);
    const planned = run?.events.flatMap(event => (event.type === 'planned-changes' ? event.steps : [])) ?? [];
    // An undo has no plan of its own. It repeats the restarts that the plan of its run has announced.
    const repeated = typed === 'undo' ? (run?.events.filter(event => event.type === 'judged') ?? []) : [];
    const isAnnounced = [...planned, ...repeated].some(({ verdict }) => (verdict.after?.spareVoters ?? 0) < 0);
    this.expect(
      !this.#hasLostQuorum || isAnnounced || typed === this.#announcedPause,
      'the quorum was lost, and no plan said so',
    );
    this.write();
    this.#beginStep();
  };

  /** Describes how the cluster differs from an intention. Returns an empty list if it is fulfilled. */
  shortfalls({ voters = [], gone = [] }: Pick<Intention, 'voters' | 'gone'>): readonly string[] {
    const cluster = this.#cluster;
    const roles = this.#roles();
    const urls = this.#voters[0]?.data.log.members.flatMap(({ peerUrls }) => peerUrls);
    const isFinished = (node: string): boolean =>
      this.#voters.some(({ host }) => host.name === node) && roles.get(node) === 'members';
    const isGone = (node: string): boolean => {
      const { address, server } = cluster.machine(node);
      const isListed = urls?.some(url => url.includes(`//${address}:`)) ?? true;
      return !isListed && !server && !roles.has(node);
    };
    return [
      ...voters.filter(node => !isFinished(node)).map(node => `${node} is not a finished voter`),
      ...gone.filter(node => !isGone(node)).map(node => `${node} is not gone`),
    ];
  }

  /** Checks that the user's cluster serves with all its writes, and that nothing else runs or is set up to. */
  expectHealth(): void {
    const cluster = this.#cluster;
    const nodes = this.#voters.map(({ host }) => host.name);
    this.expect(nodes.length === this.#voters[0]?.data.log.members.length, 'not all members are voters that serve');
    const others = cluster.nodes.filter(({ name, server }) => server && !nodes.includes(name));
    this.expect(others.length === 0, `etcd also runs on ${others.map(({ name }) => name)}`);
    const roles = this.#roles();
    const hasLastingRoles = roles.size === nodes.length && nodes.every(node => roles.get(node) === 'members');
    this.expect(hasLastingRoles, `the roles do not match the voters: ${[...roles].join(' ')}`);
    this.expectWrites();
  }

  /** Returns the nodes on which the platform runs etcd, each with `members` or the overlay that gives it another role. */
  #roles(): ReadonlyMap<string, string> {
    const { platform, bcm } = this.#cluster;
    if (platform.name !== 'bcm') return new Map(configuredNodes(this.#cluster).members.map(node => [node, 'members']));
    const sources = bcm.state.objects.device.flatMap(device =>
      effectiveRoles(bcm.state, device)
        .filter(({ role }) => role.name === 'Etcd::Host')
        .map(({ name }) => [device.name, name === 'kube-default-etcd' ? 'members' : name] as const),
    );
    return new Map(sources);
  }

  expectWrites(): void {
    const lost = this.#precious.filter(key => this.#voters.some(({ data }) => !data.database.keys.has(key)));
    this.expect(this.#voters.length > 0 && lost.length === 0, `the cluster lacks acknowledged writes: ${lost}`);
  }

  /** Boots each of these voters in turn, and checks that all voters serve after each boot. */
  async expectToSurviveBoots(nodes = this.#voters.map(({ host }) => host.name)): Promise<void> {
    const voters = this.#voters.length;
    for (const machine of nodes.map(node => this.#cluster.machine(node))) {
      machine.powerOff();
      await this.#cluster.pass(5);
      machine.powerOn();
      await this.#cluster.pass(SETTLE_S);
      this.expect(this.#voters.length === voters, `not all voters serve after a boot of ${machine.name}`);
    }
    this.expectWrites();
  }
}
