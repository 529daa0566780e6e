import { executionKey } from '../../../core/event.ts';
import type { MembershipView, Risk } from '../../../core/guard.ts';
import type { SimulationFinding } from '../../../core/simulation.ts';
import { overlaysIn } from '../../dry-run/expected-overlays.ts';
import type { SimulatedPass } from './simulated-pass.ts';

const ONCE =
  'use a module that checks the state first (etcdctl_member, cmsh_overlay, systemd_service), or add `creates` to the command';
const CHECK_STATE = 'make its conditions depend on the current state, not on what an earlier task changed';

type Found = Omit<SimulationFinding, 'killed' | 'times'>;

/**
 * The differences between the outcomes of a killed run and an undisturbed one. `undecided` is true if the comparison
 * depends on data that only the hosts have.
 */
export interface Comparison {
  readonly found: readonly Found[];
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
  const done = counted(pass.made);
  const wanted = counted(undisturbed.made);
  const again = beyond(done, wanted);
  // Whether a new run would repeat a service change depends on the real host's state, so leave this undecided.
  if (anew && again.some(({ risk }) => risk.kind === 'service')) return { found: [], undecided: true };
  const twice = again.filter(it => it.risk.kind === 'membership' || (!anew && !isRepeatable(it.risk)));
  const missing = anew ? [] : beyond(wanted, done);
  const found: Found[] = twice.map(({ text }) => ({
    kind: 'twice',
    message: `it would repeat a change: ${text}`,
    hint: ONCE,
  }));
  if (dependsOnMore(undisturbed, pass)) return { found, undecided: found.length === 0 };
  const because = unpredictable(undisturbed, pass);
  found.push(
    ...missing.map(({ text }) => ({
      kind: 'missing' as const,
      message: `it would never make a change: ${text}${because}`,
      hint: CHECK_STATE,
    })),
  );
  if (found.length === 0) found.push(...otherEnds(undisturbed, pass, because));
  return { found, undecided: false };
}

interface Counted {
  readonly risk: Risk;
  readonly text: string;
  readonly times: number;
}

function counted(risks: readonly Risk[]): ReadonlyMap<string, Counted> {
  const all = new Map<string, Counted>();
  for (const risk of risks) {
    // Leadership can move at any time, so only the last leader is compared; a start can be repeated.
    if (risk.kind === 'leadership' || risk.kind === 'start') continue;
    const text = riskText(risk);
    all.set(text, { risk, text, times: (all.get(text)?.times ?? 0) + 1 });
  }
  return all;
}

const beyond = (some: ReadonlyMap<string, Counted>, others: ReadonlyMap<string, Counted>): readonly Counted[] =>
  [...some.values()].filter(({ text, times }) => times > (others.get(text)?.times ?? 0));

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
    case 'compaction':
      return `compact up to revision ${risk.revision}`;
    case 'file':
      return `change ${risk.paths.join(', ')} on ${risk.host}`;
    case 'opaque':
      return risk.command;
  }
}

function otherEnds(undisturbed: SimulatedPass, pass: SimulatedPass, because: string): readonly Found[] {
  const end = (what: string, is: string, was: string): readonly Found[] =>
    is === was
      ? []
      : [
          {
            kind: 'other end',
            message: `${what} would be ${is || 'none'}, not ${was || 'none'}${because}`,
            hint: CHECK_STATE,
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
function dependsOnMore(undisturbed: SimulatedPass, pass: SimulatedPass): boolean {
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
function unpredictable(undisturbed: SimulatedPass, pass: SimulatedPass): string {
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
