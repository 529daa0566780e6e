// Chooses the run that `quorate resume` continues if none is named.
import { Cancelled } from '../core/failure.ts';
import { type ResumeCommandOptions, resumeOptions } from '../core/run-options.ts';
import { type OpenRun, unfinishedRuns } from '../history/recorded-runs.ts';
import { forConfirmation } from '../io/ask.ts';
import { askYesNo } from '../io/ask-yes-no.ts';
import { commandLine } from '../io/command-line.ts';
import { exit, type Io } from '../io/io.ts';
import { printIfPassive } from '../project/inventory/passive-head.ts';
import { oneLine } from './output/text/format.ts';

/**
 * Returns the latest unfinished run if the user confirms it, or else an exit code. Without a terminal, `--yes` confirms
 * it if no other can be meant. Throws `Cancelled` if the answer is no.
 */
export async function chooseRun(io: Io, state: string, options: ResumeCommandOptions): Promise<string | number> {
  const runs = await unfinishedRuns(state);
  const [newest] = runs;
  if (!newest) {
    await printIfPassive(io);
    return refuse(io, 'there is no run to resume', 'quorate runs lists all runs');
  }
  const [offered, ...earlier] = runs.filter(({ isDeclined }) => !isDeclined);
  if (!offered) {
    const hint = `a run that was not confirmed is resumed only by its name. The latest one:\n${describeRun(newest)}`;
    return refuse(io, 'there is no run to resume', hint);
  }
  // The resume of such a run is refused, so there is nothing to confirm.
  if (offered.isOutdated) return offered.run;
  const others = earlier.filter(({ isOutdated }) => !isOutdated);
  const about = `The latest unfinished run:\n${describeRun(offered)}\n`;
  const answer = await askYesNo(forConfirmation(io, options), `${about}Resume it?`);
  if (answer === false) throw new Cancelled('another run is meant');
  if (answer === true || (options.yes && offered === newest && others.length === 0)) return offered.run;
  io.err.write(about);
  const several = others.length === 0 ? '' : `${others.length + 1} runs are unfinished; `;
  const command = commandLine(io, ['resume', offered.run], options, resumeOptions);
  const hint = `to resume the latest unfinished run: ${command}`;
  return refuse(io, `${several}without a terminal, resume needs the name of the run`, hint);
}

function describeRun({ run, playbook, inputs, user, host, outcome, begunAtMs }: OpenRun): string {
  const begun = new Date(begunAtMs).toISOString().slice(0, 16).replace('T', ' ');
  const given = Object.entries(inputs).map(([name, value]) => `${name} = ${JSON.stringify(value)}`);
  const lines = [`${run}: ${playbook}`, ...given, `begun ${begun} UTC by ${user} on ${host}, ${outcome}`];
  return lines.map(line => `    ${oneLine(line)}`).join('\n');
}

export function refuse(io: Io, why: string, hint: string, status: number = exit.usage): number {
  io.err.write(`quorate: ${why} [not-resumable]\n  → ${hint}\n`);
  return status;
}
