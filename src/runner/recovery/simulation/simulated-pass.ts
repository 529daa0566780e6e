import { executionKey, type RunResult } from '../../../core/event.ts';
import type { MembershipView, Risk } from '../../../core/guard.ts';
import type { Plan } from '../../../core/plan.ts';
import type { CheckPass } from '../../dry-run/check-pass.ts';
import { refusedChanges } from '../../dry-run/planned-changes.ts';
import { refusalFailure } from '../../dry-run/refusal.ts';
import { reportOf } from '../../interpreter/fault.ts';
import type { Connections } from '../../interpreter/hosts/connections.ts';
import type { Pass } from '../../interpreter/state/pass.ts';
import { runPlays } from '../../interpreter/steps/run-plays.ts';
import { summarizeResult } from '../../interpreter/summarize-result.ts';
import { maskWhere } from '../../journal/masking/mask-event.ts';
import { callerOfRun, type RunDeps } from '../../run-deps.ts';
import { readMembership } from '../../safety/membership.ts';
import type { Assemble } from '../pass-parts.ts';
import type { CachingConnections } from './caching-connections.ts';
import type { CrashState } from './crash-state.ts';
import { type Entry, PassLog } from './pass-log.ts';
import { VirtualClock } from './virtual-clock.ts';

/** The input that all passes of a simulation share. */
export interface SimulationContext {
  readonly plan: Plan;
  readonly hosts: readonly string[];
  readonly deps: RunDeps;
  readonly connections: Connections;
  readonly cache: CachingConnections;
  readonly assemble: Assemble;
}

/** The result of a simulated process of a run. */
export interface SimulatedPass {
  readonly log: readonly Entry[];
  readonly outcome: RunResult;
  /** The reason why the pass failed, or an empty string if it succeeded. */
  readonly message: string;
  readonly hint?: string | undefined;
  /** The risks of all changes, including those of earlier passes. */
  readonly made: readonly Risk[];
  /** The members at the end; absent if no change affects them, or they can't be read. */
  readonly members?: MembershipView | undefined;
  /** True if the pass had to ask whether an interrupted task that must run only once was completed. */
  readonly asked: boolean;
}

/**
 * Runs the plan in check mode from a crash state: as a resume, or with `anew` as a new run of the playbook. Questions
 * whether an interrupted task was completed are answered truthfully.
 */
export async function simulatedPass(
  context: SimulationContext,
  from: CrashState,
  anew: boolean,
  laterMs = 0,
): Promise<SimulatedPass> {
  const { plan, hosts, connections, cache } = context;
  const clock = new VirtualClock(from.atMs + laterMs, () => cache.settled());
  const log = new PassLog({ clock, mask: context.deps.mask });
  let asked = false;
  const { recordedRun: _recordedRun, ...common } = context.deps;
  const deps: RunDeps = {
    ...common,
    clock,
    emit: log.emit,
    localFile: (name, folders, decrypts) => cache.localFile(name, folders, decrypts),
    options: { ...context.deps.options, check: true },
    prompts: {
      decide: async (_what, where) => {
        asked = true;
        return from.reallyDone.has(executionKey(maskWhere(where, context.deps.mask))) ? 'done' : 'again';
      },
    },
    repeated: anew && from.made.some(({ kind }) => kind === 'membership'),
    recordedRun: anew ? undefined : { begunAtMs: from.atMs, ended: from.ended, interrupted: from.interrupted },
  };
  const { pass, dryRun, safety } = context.assemble(deps, {
    kind: { name: 'dry-run', predicts: true },
    hosts,
    connections,
    emit: log.emit,
    recorder: log,
  });
  dryRun.assumePast(from);
  await runPlays(plan, pass);
  const made = dryRun.eventualRisks;
  const members = made.some(touchesMembers) ? await readMembership(safety, made) : undefined;
  return { log: log.entries, made, asked, ...endOf({ pass, dryRun }), members };
}

function touchesMembers({ kind }: Risk): boolean {
  return kind === 'membership' || kind === 'service' || kind === 'leadership';
}

function endOf({ pass, dryRun }: CheckPass): Pick<SimulatedPass, 'outcome' | 'message' | 'hint'> {
  const { outcome, error } = summarizeResult(pass);
  const [refused] = outcome === 'done' ? refusedChanges(dryRun.plannedChanges, dryRun.allowed) : [];
  const report = refused
    ? reportOf(refusalFailure(refused.verdict, [], dryRun.allowed), callerOfRun(pass.deps))
    : error;
  const where = refused ? `${refused.name}: ` : taskOf(pass);
  return {
    outcome: refused ? 'refused' : outcome,
    message: report ? `${where}${report.message}` : '',
    hint: report?.hint,
  };
}

function taskOf(pass: Pass): string {
  const task = [...pass.failedHosts.values()].find(fault => fault.task !== undefined)?.task;
  return task === undefined ? '' : `${task}: `;
}
