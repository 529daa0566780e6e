// The calls that the interpreter makes around blocks with an `undo` section, and around procedures.

import { faultOf, type TaskFault, worstOf } from '../../interpreter/fault.ts';
import type { Resume, Undo } from '../../interpreter/parts.ts';
import { isReplaying } from '../../interpreter/run-context.ts';
import { proveAfterUndo, proveTouchedMembers } from '../../safety/proof/prove-members.ts';
import type { SafetyState } from '../../safety/safety-state.ts';
import { takeBackAfter, type UndoContext } from './take-back.ts';
import type { Undoable } from './undo-log.ts';

export function undoOf(context: UndoContext, resume: Pick<Resume, 'isLive'>): Undo {
  const { undo, safety } = context;
  return {
    // A block has succeeded only when the members that it touched are proven.
    async runBlock(sections, run) {
      if (safety.kind.predicts) return await run();
      const undoables = sections.map(
        ({ block, takeBack }): Undoable => ({
          block,
          takeBack: async () => (await takeBack()) ?? (await proofFault(safety, proveAfterUndo)),
          progress: 'running',
          wasTried: false,
        }),
      );
      undo.entered.push(...undoables);
      const faults = await run();
      const isChangedNow = ({ block }: Undoable): boolean => undo.isArmed(block) && resume.isLive(block.host);
      const needsProof = faults.size === 0 && !isReplaying(safety) && undoables.some(isChangedNow);
      const harm = needsProof ? await proofFault(safety, proveTouchedMembers) : undefined;
      for (const undoable of undoables) {
        const { host } = undoable.block;
        if (harm) faults.set(host, harm);
        undoable.progress = faults.has(host) ? 'failed' : 'completed';
      }
      return faults;
    },

    async runProcedure(run) {
      const enteredBefore = undo.entered.length;
      const faults = await run();
      if (isReplaying(safety)) return faults;
      const undoables = undo.entered.slice(enteredBefore);
      const fault = worstOf([...faults.values()]);
      if (fault) await takeBackAfter(fault.kind, undoables, context);
      else undo.clear(undoables);
      return faults;
    },

    beforeChange: host => undo.arm(host),

    makeFinal(host) {
      // The journal says which blocks are final. A replay can come to a step that the run itself never reached.
      if (!isReplaying(safety))
        undo.clear(undo.entered.filter(({ block }) => host === undefined || block.host === host));
    },
  };
}

async function proofFault(
  safety: SafetyState,
  prove: (safety: SafetyState) => Promise<void>,
): Promise<TaskFault | undefined> {
  try {
    await prove(safety);
    return undefined;
  } catch (error) {
    const fault = faultOf(error);
    safety.halt(fault);
    return fault;
  }
}
