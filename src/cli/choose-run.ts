// Chooses the run that `quorate resume` continues if none is named.

import { Cancelled } from '../core/failure.ts';
import type { ResumeCommandOptions } from '../core/run-options.ts';
import { timeOf } from '../diagnosis/words.ts';
import { type OpenRun, unfinishedRuns } from '../history/recorded-runs.ts';
import { forConfirmation } from '../io/ask.ts';
import { askYesNo } from '../io/ask-yes-no.ts';
import { commandLine } from '../io/command-line.ts';
import { exit, type Io } from '../io/io.ts';
import { printIfPassive } from '../project/inventory/passive-head.ts';
import { continuingCommand } from '../project/run/resume-command.ts';
import { inputAsShown } from './output/detail.ts';
import { oneLine } from './output/text/format.ts';

/**
 * Returns the latest unfinished run if the user confirms it, or else an exit code. Without a terminal, `--yes` confirms
 * it if no other can be meant. Throws `Cancelled` if the answer is no.
 */
export async function chooseRun(io: Io, state: string, options: ResumeCommandOptions): Promise<string | number> {
  const runs = unfinishedRuns(state);
  const passedOver: OpenRun[] = [];
  const next = async (isWanted: (run: OpenRun) => boolean): Promise<OpenRun | undefined> => {
    for (let step = await runs.next(); !step.done; step = await runs.next()) {
      const { run, outcome, isDeclined } = step.value;
      if (outcome === 'unreadable') warnOfUnreadable(io, run);
      else if (!isDeclined && isWanted(step.value)) return step.value;
      passedOver.push(step.value);
    }
    return undefined;
  };
  const offered = await next(() => true);
  if (!offered) {
    const declined = passedOver.find(({ isDeclined }) => isDeclined);
    if (!declined) await printIfPassive(io);
    const hint = declined
      ? `a run that was not confirmed is resumed only by its name. The latest one:\n${describeRun(declined)}`
      : 'quorate runs lists all runs';
    return refuse(io, 'there is no run to resume', hint);
  }
  // The resume of such a run is refused, so there is nothing to confirm.
  if (offered.isOutdated) return offered.run;
  const about = `The latest unfinished run:\n${describeRun(offered)}\n`;
  const answer = await askYesNo(forConfirmation(io, options), `${about}Resume it?`);
  if (answer === false) throw new Cancelled('another run is meant');
  if (answer === true) return offered.run;
  const isNewest = passedOver.length === 0;
  const other = await next(({ isOutdated }) => !isOutdated);
  if (options.yes && isNewest && !other) return offered.run;
  io.err.write(about);
  const several = other ? 'several runs are unfinished; ' : '';
  const command = continuingCommand(io, ['resume', offered.run], offered, options);
  const hint = `to resume the latest unfinished run: ${command}`;
  return refuse(io, `${several}without a terminal, resume needs the name of the run`, hint);
}

function warnOfUnreadable(io: Io, run: string): void {
  io.err.write(`quorate: warning: the journal of the run ${oneLine(run)} cannot be read\n`);
  io.err.write(`  → to see why: ${oneLine(commandLine(io, ['runs', 'show', run]))}\n`);
}

function describeRun({ run, playbook, inputs, user, host, outcome, begunAtMs }: OpenRun): string {
  const given = Object.entries(inputs).map(([name, value]) => `${name} = ${inputAsShown(value)}`);
  const lines = [`${run}: ${playbook}`, ...given, `begun ${timeOf(begunAtMs)} by ${user} on ${host}, ${outcome}`];
  return lines.map(line => `    ${oneLine(line)}`).join('\n');
}

export function refuse(io: Io, why: string, hint: string, status: number = exit.usage): number {
  io.err.write(`quorate: ${why} [not-resumable]\n  → ${hint}\n`);
  return status;
}
