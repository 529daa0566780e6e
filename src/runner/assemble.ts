// Puts the parts of the runner together for one pass over a plan.

import type { RunEvent } from '../core/event.ts';
import { Consent } from './dry-run/consent.ts';
import { DryRunState } from './dry-run/dry-run-state.ts';
import { predictionOf } from './dry-run/prediction.ts';
import { faultOf, type TaskFault } from './interpreter/fault.ts';
import type { InterpreterHooks } from './interpreter/parts.ts';
import { isReplaying, type RunContext } from './interpreter/run-context.ts';
import { HaltController } from './interpreter/state/halt-controller.ts';
import { HiddenTasks } from './interpreter/state/no-log.ts';
import { newPass, type Pass } from './interpreter/state/pass.ts';
import { RunInventory } from './interpreter/variables/run-inventory.ts';
import { maskWhere } from './journal/masking/mask-event.ts';
import type { PassOptions, PassParts } from './recovery/pass-parts.ts';
import { Resumption } from './recovery/resume/resumption.ts';
import { undoOf } from './recovery/undo/undo.ts';
import { UndoLog } from './recovery/undo/undo-log.ts';
import { runCall } from './run-call.ts';
import type { RunDeps } from './run-deps.ts';
import { manualStepsOf } from './safety/manual-steps.ts';
import { safetyOf } from './safety/safety.ts';
import { newSafetyState } from './safety/safety-state.ts';
import { Stepper } from './stepping/stepper.ts';

export function assemble(deps: RunDeps, options: PassOptions): PassParts {
  const { kind, connections, recorder } = options;
  const hiddenTasks = new HiddenTasks();
  const failedHosts = new Map<string, TaskFault>();
  const { halt, halted, waitSignal } = new HaltController(deps, emit, () => undo.inProgress);
  const run: RunContext = {
    deps,
    kind,
    connections,
    inventory: new RunInventory(deps.inventory),
    failedHosts,
    emit,
    halt,
    halted,
  };

  const consent = new Consent(options.allowed ?? [...(deps.options.allow ?? []), ...(deps.recordedRun?.allowed ?? [])]);
  const dryRun: DryRunState = new DryRunState({
    kind,
    clock: deps.clock,
    consent,
    recorder,
    manualStepsOf: (byHand, where) => manualStepsOf(byHand, where, safety),
  });
  const { step } = deps.prompts;
  const steps = step && kind.name === 'real' ? new Stepper(step, () => pass.evidence) : undefined;
  const safety = newSafetyState(run, consent, dryRun, steps);
  const undo: UndoLog = new UndoLog(run);
  const resumption = new Resumption(run);
  const parts: InterpreterHooks = {
    dryRun,
    prediction: predictionOf(run, dryRun),
    safety: safetyOf(safety),
    resume: resumption,
    undo: undoOf({ undo, safety }, resumption),
    recorder,
    runCall: (call, work) => runCall(call, work, passParts, assemble),
  };
  const pass: Pass = newPass({ ...run, ...parts, failedHosts, hiddenTasks, waitSignal }, options.hosts);
  const passParts: PassParts = { pass, dryRun, safety, resumption, undo };
  return passParts;

  /** The one sink of the events of all parts. */
  function emit(event: RunEvent): void {
    if (isReplaying(run)) return;
    if (!kind.predicts) {
      resumption.changeLog.add('where' in event ? { ...event, where: maskWhere(event.where, deps.mask) } : event);
      if (deps.owedHandlers || deps.recordedRun) resumption.handlerLog.add(event);
      safety.history.add(event);
      safety.awaited.follow(event, deps.clock.now());
    }
    const visible = hiddenTasks.visiblePartOf(event);
    try {
      if (visible) options.emit(visible);
    } catch (error) {
      halt(faultOf(error));
      if (event.type === 'changing') throw error;
    }
  }
}
