import { visibleLine } from '../core/visible.ts';
import { type Io, wantsColour } from '../io/io.ts';
import type { Ending } from './output/ending/ending.ts';
import { renderEnding } from './output/ending/render.ts';
import { painter } from './output/text/paint.ts';

/** Ends a run that never began because BCM gave no inventory, in the same form as any other failure. */
export function printEndingWithoutInventory({ err, env }: Io, message: string, durationMs: number): void {
  const ending: Ending = {
    outcome: 'failed',
    durationMs,
    step: undefined,
    changes: 'nothing was changed',
    isUneventful: false,
    cause: { error: { code: 'bcm-refused', message: visibleLine(message) }, executions: [] },
    undo: undefined,
    cluster: undefined,
    advice: {
      note: 'BCM provides the inventory, unless you name one with -i FILE',
      choices: [
        { purpose: 'To see whether CMDaemon runs', command: 'systemctl status cmd' },
        { purpose: 'To try cmsh by itself', command: "cmsh -c 'device; list'" },
      ],
    },
    showAll: undefined,
    details: [],
  };
  const size = err.isTTY ? { columns: err.columns ?? 80, rows: err.rows } : { columns: Number.POSITIVE_INFINITY };
  err.write(`${renderEnding(ending, { ...size, paint: painter(wantsColour(err, env)), isBrief: true }).join('\n')}\n`);
}
