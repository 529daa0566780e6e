import { executionKey } from '../../../core/event.ts';
import type { MembershipView, Risk } from '../../../core/guard.ts';
import type { SimulationFinding } from '../../../core/simulation.ts';
import { overlaysIn } from '../../dry-run/expected-overlays.ts';
import type { SimulatedPass } from './simulated-pass.ts';

const REPEATED_CHANGE_HINT =
  'use a module that checks the state first (etcdctl_member, cmsh_overlay, systemd_service), or add `creates` to the command';
const CHECK_STATE_HINT = 'make its conditions depend on the current state, not on what an earlier task changed';

type Difference = Omit<SimulationFinding, 'killed' | 'times'>;

/**
 * The differences between the outcomes of a killed run and an undisturbed one. `undecided` is true if the comparison
 * depends on data that only the hosts have.
 */
export interface Comparison {
  readonly found: readonly Difference[];
  readonly undecided: boolean;
}

/**
 * Compares a killed run that was continued with an undisturbed one: its result, its changes, and the final state. A new
 * run of the playbook (`anew`) may repeat changes that don't affect the membership.
 */
export function compareOutcomes(undisturbed: SimulatedPass, pass: SimulatedPass, anew: boolean): Comparison {
  if (pass.outcome !== 'done') {
    const { outcome, message, hint } = pass;
    return { found: [{ kind: 'stops', outcome, message, hint }], undecided: false };
  }
  const done = countRisks(pass.made);
  const wanted = countRisks(undisturbed.made);
  const again = excessOver(done, wanted);
  // Whether a new run would repeat a service change depends on the real host's state, so leave this undecided.
  if (anew && again.some(({ risk }) => risk.kind === 'service')) return { found: [], undecided: true };
  const twice = again.filter(it => it.risk.kind === 'membership' || (!anew && !isRepeatable(it.risk)));
  const missing = anew ? [] : excessOver(wanted, done);
  const found: Difference[] = twice.map(({ text }) => ({
    kind: 'twice',
    message: `it would repeat a change: ${text}`,
    hint: REPEATED_CHANGE_HINT,
  }));
  if (hasMoreUnknowns(undisturbed, pass)) return { found, undecided: found.length === 0 };
  const because = describeUnpredictable(undisturbed, pass);
  found.push(
    ...missing.map(({ text }) => ({
      kind: 'missing' as const,
      message: `it would never make a change: ${text}${because}`,
      hint: CHECK_STATE_HINT,
    })),
  );
  if (found.length === 0) found.push(...finalStateDifferences(undisturbed, pass, because));
  return { found, undecided: false };
}

interface RiskCount {
  readonly risk: Risk;
  readonly text: string;
  readonly times: number;
}

function countRisks(risks: readonly Risk[]): ReadonlyMap<string, RiskCount> {
  const all = new Map<string, RiskCount>();
  for (const risk of risks) {
    // Leadership can move at any time, so only the last leader is compared; a start can be repeated.
    if (risk.kind === 'leadership' || risk.kind === 'start') continue;
    const text = riskText(risk);
    all.set(text, { risk, text, times: (all.get(text)?.times ?? 0) + 1 });
  }
  return all;
}

const excessOver = (
  some: ReadonlyMap<string, RiskCount>,
  others: ReadonlyMap<string, RiskCount>,
): readonly RiskCount[] => [...some.values()].filter(({ text, times }) => times > (others.get(text)?.times ?? 0));

/** An opaque command that a resume reruns without asking must have been declared repeatable. */
const isRepeatable = ({ kind }: Risk): boolean => kind === 'opaque';

function riskText(risk: Risk): string {
  switch (risk.kind) {
    case 'membership': {
      const { name, peerUrl, id } = risk.member;
      return `${risk.change} ${peerUrl ?? name ?? id}`;
    }
    case 'service':
      return `${risk.effect} etcd on ${[...risk.hosts].sort().join(', ')}`;
    case 'configuration':
      return [...overlaysIn([risk])].map(([name, state]) => `overlay ${name} → ${state}`).join();
    case 'leadership':
      return `leadership to ${risk.to}`;
    case 'start':
      return `start etcd on ${risk.hosts.join(', ')}`;
    case 'exposure':
      return `expose the old data on ${risk.hosts.join(', ')}`;
    case 'compaction':
      return `compact up to revision ${risk.revision}`;
    case 'unit':
      return `start or stop a unit on ${risk.hosts.join(', ')}`;
    case 'file':
      return `change ${risk.paths.join(', ')} on ${risk.host}`;
    case 'opaque':
      return risk.command;
  }
}

function finalStateDifferences(
  undisturbed: SimulatedPass,
  pass: SimulatedPass,
  because: string,
): readonly Difference[] {
  const end = (what: string, is: string, was: string): readonly Difference[] =>
    is === was
      ? []
      : [
          {
            kind: 'other end',
            message: `${what} would be ${is || 'none'}, not ${was || 'none'}${because}`,
            hint: CHECK_STATE_HINT,
          },
        ];
  const overlays = (made: readonly Risk[]) =>
    [...overlaysIn(made)]
      .map(([name, state]) => `${name}: ${state}`)
      .sort()
      .join(' | ');
  return [
    ...end('the members', membersText(pass.members), membersText(undisturbed.members)),
    ...end('the overlays', overlays(pass.made), overlays(undisturbed.made)),
  ];
}

function membersText(view: MembershipView | undefined): string {
  const members = view?.members.map(
    ({ name, peerUrl, role, health, leader }) => `${name || peerUrl} (${role}, ${health}${leader ? ', leads' : ''})`,
  );
  return members?.sort().join(', ') ?? '';
}

/** True if more tasks depend on unknown values than in the undisturbed run. */
function hasMoreUnknowns(undisturbed: SimulatedPass, pass: SimulatedPass): boolean {
  const open = (of: SimulatedPass) =>
    of.log.flatMap(entry =>
      entry.kind === 'ended' && entry.open && !isUnpredictable(entry.text) ? [keyOf(entry)] : [],
    );
  const known = new Set(open(undisturbed));
  return open(pass).some(key => !known.has(key));
}

/**
 * Describes the first change that is unpredictable in this pass but not in the undisturbed run. That change would
 * probably fail.
 */
function describeUnpredictable(undisturbed: SimulatedPass, pass: SimulatedPass): string {
  const known = new Set(
    undisturbed.log.flatMap(entry => (entry.kind === 'ended' && isUnpredictable(entry.text) ? [keyOf(entry)] : [])),
  );
  const first = pass.log.find(
    entry => entry.kind === 'ended' && isUnpredictable(entry.text) && !known.has(keyOf(entry)),
  );
  return first?.kind === 'ended' ? `; “${first.record.where.name}” ${first.text}` : '';
}

const isUnpredictable = (text: string | undefined): boolean => text?.startsWith('cannot be predicted: ') === true;
const keyOf = (entry: { record: { where: Parameters<typeof executionKey>[0] } }): string =>
  executionKey(entry.record.where);
