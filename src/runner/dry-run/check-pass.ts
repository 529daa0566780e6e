import type { RunEvent } from '../../core/event.ts';
import type { Pass } from '../interpreter/state/pass.ts';
import type { RunDeps } from '../run-deps.ts';
import type { DryRunState } from './dry-run-state.ts';

/** A pass in check mode, with what it has skipped. */
export interface CheckPass {
  readonly pass: Pass;
  readonly dryRun: DryRunState;
}

export type BeginPass<P extends CheckPass> = (
  deps: RunDeps,
  emit: (event: RunEvent) => void,
  name: 'dry-run' | 'blind',
) => P;
