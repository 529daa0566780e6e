import type { RunEvent } from '../../core/event.ts';
import type { DryRunRecorder } from '../dry-run/dry-run-recorder.ts';
import type { DryRunState } from '../dry-run/dry-run-state.ts';
import type { Connections } from '../interpreter/hosts/connections.ts';
import type { TaskRecorder } from '../interpreter/parts.ts';
import type { PassKind } from '../interpreter/run-context.ts';
import type { Pass } from '../interpreter/state/pass.ts';
import type { RunDeps } from '../run-deps.ts';
import type { SafetyState } from '../safety/safety-state.ts';
import type { Resumption } from './resume/resumption.ts';
import type { UndoLog } from './undo/undo-log.ts';

/** The parts of one pass over a plan. Only the phases of a run and of its recovery see all of them. */
export interface PassParts {
  readonly pass: Pass;
  readonly dryRun: DryRunState;
  readonly safety: SafetyState;
  readonly resumption: Resumption;
  readonly undo: UndoLog;
}

export interface PassOptions {
  readonly kind: PassKind;
  readonly hosts: Iterable<string>;
  readonly connections: Connections;
  readonly emit: (event: RunEvent) => void;
  /** By default, the risks of the command line and of the earlier processes of the run. */
  readonly allowed?: readonly string[];
  readonly recorder?: DryRunRecorder & TaskRecorder;
}

/** Makes a further pass. The recheck and the simulation get this function from `assemble.ts`. */
export type Assemble = (deps: RunDeps, options: PassOptions) => PassParts;
