import type { Code } from '../../core/codes.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { RuleFinding } from '../rule.ts';
import type { Fact } from './cluster-state.ts';
import { commandName, type Node } from './nodes.ts';

/** The codes that suppress the less important `command-for-module` warning on the same task. */
export const taskCodes = [
  'unwatched-promotion',
  'unverified-change',
  'removed-before-added',
  'ignored-failure',
  'late-snapshot',
  'learner-snapshot',
  'overlay-left',
] as const satisfies readonly Code[];

/** The codes that the procedure checks can report. */
export const procedureCodes = [
  ...taskCodes,
  'impossible-step',
  'refused-change',
  'missing-snapshot',
  'unprepared-start',
  'unsafe-overlay',
  'live-data',
  'unusable-copy',
  'wrong-peer-url',
  'wrong-node',
  'unfinished-procedure',
] as const satisfies readonly Code[];

export interface ProcedureFinding extends RuleFinding {
  readonly code: (typeof procedureCodes)[number];
  /** True if the problem occurs on every cluster that the playbook would change. */
  readonly isError?: boolean;
  /** The node whose state is wrong. Follow-up findings about this node are suppressed. */
  readonly node?: Node;
}

export type Findings = Iterable<ProcedureFinding>;

type Shipped = `${'add' | 'remove' | 'backup' | 'restore' | 'replace-online' | 'replace-failed'}-member` | 'cancel-add';

/** Builds a hint that names the missing step and the shipped playbook that performs it. */
export function advice(step: string, playbook: Shipped, node: Node | undefined): string {
  const allow = playbook === 'restore-member' ? ['--allow', 'voters-down'] : [];
  const command = shellCommand([
    'quorate',
    'run',
    playbook,
    '-e',
    `node=${node ? commandName(node) : 'NODE'}`,
    ...allow,
  ]);
  return `${step}; or use the shipped playbook: ${command}`;
}

/** Builds a related location that points at the task that established a fact. */
export function relatedLocation(fact: Fact<unknown> | undefined, message: string): RuleFinding['related'] {
  return fact?.by && { occurrence: fact.by, message };
}

/** Ends the message of a warning about a change that the guard permits only if the user accepts these risks. */
export function needsAllow(...risks: readonly string[]): string {
  return `so the run is refused unless it has \`${risks.map(risk => `--allow ${risk}`).join(' ')}\``;
}
