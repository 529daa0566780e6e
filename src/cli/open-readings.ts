// Stops a resume whose `--from` passes a reading, until the user has said whether to keep it.

import { writeChoice } from '../core/commands/choice.ts';
import type { RecordedRun } from '../core/recorded-run.ts';
import { visibleLine } from '../core/visible.ts';
import type { Io } from '../io/io.ts';
import { waysPastReadings } from '../runner/recovery/resume/advice/after-readings.ts';
import { choiceOf } from '../runner/recovery/resume/advice/way.ts';
import { openReadings } from '../runner/recovery/resume/passed-readings.ts';
import type { Answers } from '../runner/run-deps.ts';
import { adviceLines } from './output/ending/advice-lines.ts';
import { unpainted } from './output/text/paint.ts';

/** Returns true if it has printed the choices. `line` is the command without any answers. */
export function printOpenReadings(io: Io, line: string, run: RecordedRun, given: Answers): boolean {
  const readings = openReadings(run, given);
  if (readings.length === 0) return false;
  const names = readings.map(({ name, task }) => `“${name}” (${task})`).join(', ');
  const why = `the run has made changes after ${names}, so a new reading may differ from the one that later tasks need`;
  const ways = waysPastReadings({ purpose: 'Go back', answers: {} }, readings);
  const choices = ways.map(way => writeChoice(choiceOf(way, line, given)));
  const note =
    readings.length > 1 ? 'Each reading can have its own answer: --assume-done TASK or --repeat TASK' : undefined;
  const lines = adviceLines({ note, choices }, unpainted, Number.POSITIVE_INFINITY);
  io.err.write(`quorate: ${visibleLine(why)} [outcome-unknown]\n${lines.join('\n')}\n`);
  return true;
}
