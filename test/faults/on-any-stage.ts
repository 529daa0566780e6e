// The faults of a member that strike both in memory and on the practice cluster.
import type { PlatformName } from '../../src/core/cluster.ts';
import type { FindingKind } from '../../src/diagnosis/finding.ts';
import type { StatusReport } from '../../src/diagnosis/report.ts';
import { addUnstartedMember, breakPeerUrl, etcdctl, exceedQuota, idOn, must, serves } from '../../src/stage/by-hand.ts';
import { MACHINES, node as nodeNumber } from '../../src/stage/stage.ts';
import type { Stage } from '../support/stage/stage.ts';

/**
 * A manual repair. The simulated operator makes it once, if a finding of one of these kinds has no command or its
 * command did not help.
 */
export interface Repair {
  readonly shownAs: readonly FindingKind[];
  /** If it is given, the finding must name this node. */
  readonly node?: string | undefined;
  /** Makes the repair. With `never comes back`, the operator instead follows the plan for a permanently lost node. */
  readonly apply: ((report: StatusReport) => Promise<unknown>) | 'never comes back';
}

export interface Fault<On extends Stage = Stage> {
  /** The platforms on which the fault can occur. The default is `MANAGED`. */
  readonly platforms?: readonly PlatformName[];
  /**
   * True if injecting the fault needs a quorum, so it goes first when two faults are combined. It throws `Refused` if
   * etcd rejects it.
   */
  readonly isEarly?: true;
  /** True if the fault affects the whole cluster or the client, so it is never combined with another. */
  readonly isAlone?: true;
  strike(stage: On, node: string): Promise<unknown>;
  /** The expected advice if this is the only fault, on node002 of at least three members. */
  readonly advice: RegExp;
  /** The repair that a person makes when `status` asks for it. */
  repair?(stage: On, node: string): Repair;
  /** Waits for an aftereffect to pass that `status` does not show. */
  recovery?(stage: On, node: string): Promise<unknown>;
  /** True if the fault may lose writes, because they reach only a member that is later discarded. */
  readonly loses?: true;
}

const AWAY = ['node-off', 'node-unreachable'] as const;
const REPLACED = /^quorate run replace-failed-member -e node=node002/m;
const REMOVED = /^quorate run remove-member -e node=node002/m;

/** Adds a member without starting it, on the first spare node or else at an address that belongs to no host. */
async function announceStranger(stage: Stage, role: 'learner' | 'voter'): Promise<void> {
  const spare = nodeNumber(stage.members.length + (role === 'voter' ? 1 : 2));
  const isThere = stage.members.length < 5 && role === 'voter';
  const url = stage.peerUrl(nodeNumber(1)).replace(/\.1:/, role === 'voter' ? '.76:' : '.77:');
  await addUnstartedMember(stage, spare, role, isThere ? stage.peerUrl(spare) : url);
}

const offeredIn = (causes: StatusReport['causes']): readonly string[] =>
  causes.flatMap(({ hintParts = [] }) => hintParts.flatMap(({ commands }) => commands));

/**
 * Removes the corrupt member with the command from the advice. This simulates the operator's decision when no majority
 * shows which data is correct.
 */
async function removeSpoilt(stage: Stage, node: string, { advice, causes }: StatusReport): Promise<void> {
  await stage.compareData?.(advice.reason);
  const command = offeredIn(causes).find(one => one.startsWith('quorate run remove-member'));
  if (command === undefined) throw new Error(`the advice has no command to remove a member: ${advice.reason}`);
  const { exitCode, said } = await stage.type(command.replace('NODE', node));
  if (exitCode !== 0) throw new Error(`${node} was not removed: ${said}`);
}

/** Switches a node on, after the command that the advice asks for first, if there is one. */
async function switchOn(stage: Stage, node: string, { causes }: StatusReport): Promise<void> {
  for (const command of offeredIn(causes).filter(one => one.includes(`device; use ${node}; set`))) {
    const { exitCode, said } = await stage.type(command);
    if (exitCode !== 0) throw new Error(`${command} has failed: ${said}`);
  }
  await stage.bringBack(node);
}

export const faults: Readonly<Record<string, Fault>> = {
  'over its quota': { isEarly: true, strike: exceedQuota, advice: /^quorate run defragment/m },
  'with a spoilt value': {
    isEarly: true,
    strike: (stage, node) => stage.spoilValue(node),
    advice: REMOVED,
    repair: (stage, node) => ({ shownAs: ['data-differ'], apply: report => removeSpoilt(stage, node, report) }),
  },
  'with a wrong peer URL': {
    isEarly: true,
    strike: breakPeerUrl,
    advice: /^quorate run update-peer-url -e node=node002/m,
  },
  'with the peer URL of the spare node': {
    platforms: MACHINES,
    isAlone: true,
    strike: (stage, node) => breakPeerUrl(stage, node, stage.peerUrl(nodeNumber(stage.members.length + 1))),
    advice: /^quorate run update-peer-url -e node=node002$/,
  },
  'with a voter that was added with the client port': {
    platforms: MACHINES,
    isAlone: true,
    strike(stage) {
      const spare = nodeNumber(stage.members.length + 1);
      return addUnstartedMember(stage, spare, 'voter', stage.peerUrl(spare).replace(/:\d+$/, ':2379'));
    },
    advice: /^quorate run remove-member -e node=\w+$/,
  },
  'with a key in the place of the lock': {
    isEarly: true,
    strike: (stage, node) => etcdctl(stage, node, 'put', 'quorate/lock', 'nobody'),
    advice: /etcdctl .*del quorate\/lock/,
  },
  'with a forgotten learner': {
    isEarly: true,
    strike: stage => announceStranger(stage, 'learner'),
    advice: /^quorate run cancel-add -e id=\w+/m,
  },
  'with a voter that never started': {
    isEarly: true,
    strike: stage => announceStranger(stage, 'voter'),
    advice: /^quorate run remove-member /m,
    repair: stage => ({
      shownAs: ['voter-not-joined'],
      apply: () => stage.startLearner(nodeNumber(stage.members.length + 1)),
    }),
  },
  removed: {
    isEarly: true,
    async strike(stage, node) {
      const others = stage.members.filter(other => other !== node);
      const answers = await Promise.all(others.map(other => serves(stage, other)));
      const asked = others.find((_, i) => answers[i]) ?? node;
      await etcdctl(stage, asked, 'member', 'remove', await idOn(stage, node, asked));
    },
    // Without BCM, there is no overlay from which the node must be removed first.
    advice: /^quorate run (remove-member -e node=node002|extend-to-three)/m,
  },
  'with a hanging API server': {
    platforms: ['bcm'],
    strike: stage => stage.breakApiServer('hangs'),
    advice: /^quorate run restart-api-server/m,
  },
  'with an empty snapshot': {
    async strike(stage, node) {
      if ((await stage.exec(node, ['ls', stage.backupDirectory])).stdout === '') await stage.run('snapshot');
      await stage.pause(1);
      const now = new Date(Number(await must(stage, node, 'date', '+%s')) * 1000);
      await must(
        stage,
        node,
        'touch',
        `${stage.backupDirectory}/etcd-${node}-${now.toISOString().replace(/\D/g, '').slice(0, 14)}`,
      );
    },
    advice: /^quorate run snapshot/m,
  },
  'not started at boot': {
    platforms: ['systemd'],
    strike: (stage, node) => stage.exec(node, ['systemctl', 'disable', 'etcd']),
    advice: /^ssh node002 systemctl enable etcd$/m,
  },
  retired: { strike: (stage, node) => stage.retire(node), advice: /^quorate run (add|start)-member -e node=node002/m },
  stopped: { strike: (stage, node) => stage.stop(node), advice: /^quorate run start-member -e node=node002/m },
  'with a damaged database': { strike: (stage, node) => stage.damage(node, 'database'), advice: REPLACED },
  'with a damaged log': { strike: (stage, node) => stage.damage(node, 'log'), advice: REPLACED },
  'with a new disk': { strike: (stage, node) => stage.loseData(node), advice: REPLACED },
  'with a full disk': {
    platforms: MACHINES,
    strike: (stage, node) => stage.setFull(node, true),
    advice: /node002.{0,300}full|full.{0,300}node002/,
    repair: (stage, node) => ({ node, shownAs: ['disk-full'], apply: () => stage.setFull(node, false) }),
  },
  'cut off': {
    platforms: MACHINES,
    strike: (stage, node) => stage.setCut(node, true),
    advice: /^by hand: node-/m,
    repair: (stage, node) => ({ node, shownAs: AWAY, apply: () => stage.setCut(node, false) }),
  },
  off: {
    platforms: MACHINES,
    strike: (stage, node) => stage.takeAway(node),
    advice: /^by hand: node-/m,
    repair: (stage, node) => ({ node, shownAs: AWAY, apply: report => switchOn(stage, node, report) }),
  },
  'off for good': {
    platforms: MACHINES,
    strike: (stage, node) => stage.takeAway(node),
    advice: /^quorate run (replace-failed|remove)-member -e node=node002/m,
    repair: (_, node) => ({ node, shownAs: AWAY, apply: 'never comes back' }),
  },
};
