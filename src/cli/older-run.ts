// Refuses to continue a run that only an older version can finish.
import { introduce, runAgain, writeChoice } from '../core/commands/choice.ts';
import { isShippedName } from '../core/commands/next-command.ts';
import { visibleLine } from '../core/visible.ts';
import { exit, type Io } from '../io/io.ts';
import { suggestionsFor } from '../project/run/suggestions.ts';
import { lastReleaseFor } from '../runner/journal/can-continue.ts';
import type { Header } from '../runner/journal/format.ts';
import { refuse } from './choose-run.ts';

export async function refuseOlderRun(io: Io, header: Header, command: 'resume' | 'undo'): Promise<number> {
  const { run, about } = header;
  const why = visibleLine(
    `the run ${run} was begun by quorate ${about.version}, and this version cannot ${command} it`,
  );
  if (command === 'undo' || !isShippedName(about.playbook))
    return refuse(io, why, `${command} it with quorate ${lastReleaseFor(header)}`, exit.refused);
  const { again, run: repeated } = await suggestionsFor(io, run, about, about.options);
  const choice = writeChoice(
    { ...runAgain(), purpose: 'To finish it, type its command again' },
    { run: { ...repeated, line: again } },
  );
  return refuse(io, why, `${introduce(choice)}:\n      ${visibleLine(choice.command)}`, exit.refused);
}
