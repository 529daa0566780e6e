// The rules about members that a unit of systemd runs.

import { offer } from '../../../core/commands/choice.ts';
import { onNode, shellCommand } from '../../../core/manual-steps.ts';
import { RECENT_MS } from '../../../facts/host/log/node-log.ts';
import { startsAtBoot } from '../../../host/boot.ts';
import type { ClusterEvidence, ExaminedNode } from '../../checks/check.ts';
import { isMemberMasked, maskWithoutData } from '../../checks/member/hidden-data.ts';
import { pendingReload } from '../../checks/member/process.ts';
import { manualSteps, seeLog, thenReload } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import { ageOf } from '../../words.ts';
import { hidingData, obstacle, serving, stopped } from '../member-rows.ts';
import type { MemberRule } from '../rule.ts';

export const MASK_WITHOUT_DATA = hidingData({
  id: 'member/hidden/mask',
  finds: {
    'unit-missing':
      "The unit is masked, and the member's data were not found, so the settings behind the mask may be a package's.",
  },
  needs: ['log'],
  explains: { rules: ['member/stopped/masked', 'member/stopped/state/stopped'] },
  applies: ({ node }) => isMemberMasked(node),
  find: ({ node, evidence }) => maskWithoutData(node, manualSteps(evidence.site, evidence.overlay)),
});

export const UNIT_OBSTACLES: readonly MemberRule[] = [
  obstacle({
    id: 'node/reload',
    finds: { 'reload-pending': 'The start of etcd fails, and systemd has not read the changed files of its unit.' },
    applies: ({ node: { report } }) => report.unit.needsReload === true && !report.unit.hasProcess,
    find: ({ node }) => (node.report.unit.state === 'inactive' ? undefined : pendingReload(node)),
  }),
  obstacle({
    id: 'node/needed-unit',
    finds: { 'need-failed': 'A unit that etcd needs has failed, or does not run.' },
    find: ({ node }) => node.report.unit.failedNeeds.map(need => failedNeed(node, need)),
  }),
  obstacle({
    id: 'node/queued',
    finds: { 'need-failed': 'systemd has queued the start of etcd behind units that are still starting.' },
    find: ({ node }) => queuedStart(node),
  }),
  obstacle({
    id: 'node/ordering-cycle',
    finds: {
      'cannot-start': 'systemd has dropped the start of etcd at boot, to break a cycle in the order of its units.',
    },
    find: ({ node }) => orderingCycle(node),
  }),
  obstacle({
    id: 'node/conflict',
    finds: { 'cannot-start': 'A running unit conflicts with that of etcd.' },
    find: ({ node }) => (node.report.unit.rivals ?? []).map(rival => conflict(node, rival)),
  }),
];

export const STOPPED_AND_MASKED = stopped({
  id: 'member/stopped/masked',
  finds: { 'unit-masked': 'etcd is stopped, and its unit is masked.' },
  explains: { rules: ['member/stopped/state'] },
  applies: ({ node }) => isMemberMasked(node),
  find: ({ node }) => ({
    kind: 'unit-masked',
    text: `etcd on ${node.name} is stopped and can't be started, because its unit is masked; its data are there`,
  }),
});

export const UNIT_THREATS: readonly MemberRule[] = [
  serving({
    id: 'serving/masked',
    finds: { 'unit-masked': 'etcd serves, but its unit is masked.' },
    explains: { rules: ['serving/unsteady'] },
    applies: ({ node }) => node.report.unit.masked,
    find: ({ node }) => ({
      kind: 'unit-masked',
      text: `etcd on ${node.name} runs, but its unit is masked: once it stops, it can't be started again`,
    }),
  }),
  serving({
    id: 'serving/outside-unit',
    finds: { 'outside-unit': 'The process of etcd was started by hand, so its unit can neither start nor stop it.' },
    needs: ['nextStart'],
    find: ({ node }) => outsideUnit(node),
  }),
  serving({
    id: 'serving/unsteady/unfinished-start',
    finds: {
      'etcd-unsteady': 'etcd serves, but the `ExecStartPost` of its unit has run for 15 seconds, and may time out.',
    },
    find: ({ node, evidence }) => unfinishedStart(node, evidence),
  }),
  serving({
    id: 'serving/unsteady/restarts',
    finds: { 'etcd-unsteady': 'The unit was stopped four times at equal intervals of at most ten minutes.' },
    needs: ['log'],
    find: ({ node }) => regularRestarts(node),
  }),
];

const failedNeed = (node: ExaminedNode, need: string): Finding => ({
  kind: 'need-failed',
  text: `etcd on ${node.name} can't be started, because it needs ${need}, which does not run`,
  evidence: node.report.unit.errorsOfNeeds?.filter(line => line.startsWith(`${need} `)),
  note: 'Start that unit first. If it succeeds unchanged, it ran too early, and will again unless After= or RequiresMountsFor= makes it wait',
  choices: [offer('To see why it does not run', onNode(node, shellCommand(['journalctl', '-u', need, '-n', '50'])))],
});

function queuedStart(node: ExaminedNode): Finding | undefined {
  const { awaited = [] } = node.report.unit;
  if (awaited.length === 0) return undefined;
  return {
    kind: 'need-failed',
    text: `systemd has queued the start of etcd on ${node.name}, and is still waiting for ${awaited.join(' or ')}`,
    choices: [
      offer(
        'If that lasts, find out what holds it up; etcd then starts by itself',
        onNode(node, shellCommand(['systemctl', 'status', ...awaited])),
      ),
    ],
  };
}

function orderingCycle(node: ExaminedNode): Finding | undefined {
  const { cycle } = node.report.unit;
  if (!cycle?.includes('etcd.service')) return undefined;
  return {
    kind: 'cannot-start',
    text: `systemd did not start etcd on ${node.name} at boot, because of a cycle in the order of its units`,
    evidence: [`on ${node.name}, these units wait for each other: ${[...new Set(cycle)].join(', ')}`],
    note: 'Remove the After= or Before= that closes the cycle',
    choices: [thenReload(node), offer('To check it', onNode(node, 'systemd-analyze verify multi-user.target'))],
  };
}

const conflict = (node: ExaminedNode, rival: string): Finding => ({
  kind: 'cannot-start',
  text: `systemd stops etcd on ${node.name} whenever it starts ${rival}, because the two units conflict`,
  note: 'Stop and disable that unit and whatever starts it, or remove the conflict',
  choices: [
    offer('To see what starts it', onNode(node, shellCommand(['systemctl', 'list-dependencies', '--reverse', rival]))),
  ],
});

/** Returns a finding if the running etcd process was started outside its systemd unit. */
function outsideUnit(node: ExaminedNode): Finding | undefined {
  const { unit, host } = node.report;
  const groups = node.nextStart?.facts.controlGroups ?? [];
  if (!unit.file?.endsWith('/etcd.service') || unit.state === 'active' || host?.containerLauncher) return undefined;
  const isUnused = unit.state === 'inactive' && !startsAtBoot(unit.atBoot);
  const pid = host?.conditions?.pid;
  if (isUnused || !pid || groups.length === 0 || groups.some(group => group.includes('/etcd.service')))
    return undefined;
  return {
    kind: 'outside-unit',
    text: `etcd on ${node.name} (process ${pid}) was not started by its unit, which can neither start nor stop it now`,
    choices: [
      offer('When the cluster can spare this member, end that process, and check again', onNode(node, `kill ${pid}`)),
    ],
  };
}

/** A command that only waits for etcd needs no longer than this, once the member serves. */
const FINISHING_MS = 15_000;

function unfinishedStart(node: ExaminedNode, { site }: ClusterEvidence): Finding | undefined {
  const { unit, clockMs } = node.report;
  if (!unit.isFinishing || clockMs - unit.sinceMs < FINISHING_MS) return undefined;
  return {
    kind: 'etcd-unsteady',
    text: `etcd on ${node.name} serves, but its unit has not finished starting, and systemd ends it if that times out`,
    note: 'Its ExecStartPost still runs. Once that is corrected, the next start settles it',
    choices: [seeLog(node, site)],
    suspects: 'member',
  };
}

/** A site may restart its members on purpose, but not this often. */
function regularRestarts(node: ExaminedNode): Finding | undefined {
  const { restartPeriodMs } = node.report;
  if (restartPeriodMs === undefined || restartPeriodMs > RECENT_MS) return undefined;
  const search = onNode(node, 'journalctl --since=-15min | grep -B 8 "Stopping etcd" | tail -n 20');
  return {
    kind: 'etcd-unsteady',
    text: `something restarts etcd on ${node.name} every ${ageOf(restartPeriodMs)}`,
    guess: 'a timer, a cron job or a watchdog',
    note: 'This warning ends once the restarts do',
    choices: [offer('To see what ran just before', search)],
  };
}
