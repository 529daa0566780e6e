// The commands that the manual shows. Each scene begins with the cluster that the one before it has left.
import { lab, Terminal } from './terminal.ts';

/** The text of each transcript, by the name that a page gives it. */
export type Transcripts = Readonly<Record<string, string>>;

export interface Extension {
  readonly transcripts: Transcripts;
  /** The screen in the middle of the run. */
  readonly withColours: string;
  readonly report: string;
}

const PROBLEM_FOUND = 4;
const FAILED = 4;
const REFUSED = 6;
const DECLINED = 130;

async function outputOf(command: string, exitCode = 0): Promise<string> {
  const terminal = await Terminal.start(command);
  return await terminal.finish(exitCode);
}

/** Returns the screen at the confirmation prompt, and declines the run. */
async function planOf(command: string): Promise<string> {
  const terminal = await Terminal.start(command);
  const plan = await terminal.answer('no');
  await terminal.finish(DECLINED);
  return plan;
}

async function confirmedRunOf(command: string): Promise<string> {
  const terminal = await Terminal.start(command);
  await terminal.answer('yes');
  return await terminal.finish();
}

function excerpt(text: string, pattern: RegExp): string {
  const [found] = pattern.exec(text) ?? [];
  if (found === undefined) throw new Error(`${pattern} is not in:\n${text}`);
  return found;
}

export async function extendToThree(): Promise<Extension> {
  const terminal = await Terminal.start('quorate run extend-to-three -e nodes=node001..node003');
  await terminal.answer('yes');
  await terminal.waitFor(/Step 9 of 11[\s\S]* [23]\ds\n.*at most \w+/);
  const withColours = await terminal.withColours();
  const text = await terminal.finish();
  const report = await lab('exec', 'headnode', '--', 'quorate', 'report', 'last', '--format', 'html');
  return { transcripts: { extension: text }, withColours, report };
}

export async function useHealthyCluster(): Promise<Transcripts> {
  await outputOf('quorate run snapshot');
  return {
    'test-restore': await outputOf('quorate run test-restore'),
    snapshots: await outputOf('quorate snapshots'),
    reinstallation: await planOf('quorate run replace-online-member -e node=node003'),
  };
}

export async function loseOneNode(): Promise<Transcripts> {
  await lab('fault', 'power-off', 'node003');
  return {
    replacement: await planOf('quorate run replace-failed-member -e node=node003 -e replacement=node004'),
    refusal: await outputOf('quorate run remove-member -e node=node002', REFUSED),
  };
}

/** Leaves a learner behind, so it needs a cluster of its own. */
export async function failReplacement(): Promise<Transcripts> {
  await lab('fault', 'power-off', 'node003');
  await lab('fault', 'cmdaemon', 'certificateNeverIssued=true');
  const inputs = '-e node=node003 -e replacement=node004 -e start_timeout=30';
  const terminal = await Terminal.start(`quorate run replace-failed-member ${inputs}`);
  await terminal.answer('yes');
  return { failure: excerpt(await terminal.finish(FAILED), /^ *\d+ of \d+ steps done[\s\S]*/m) };
}

/** After the first command, this types only what the previous one has printed. */
export async function loseQuorum(): Promise<Transcripts> {
  // The survivor must have newer data than the snapshots.
  await lab('writer', 'start');
  await lab('writer', 'stop');
  await lab('fault', 'power-off', 'node002');
  const outage = await outputOf('quorate status', PROBLEM_FOUND);
  const rescue = await outputOf(excerpt(outage, /quorate run snapshot-without-quorum .*/));
  const restore = await confirmedRunOf(excerpt(rescue, /quorate run restore-cluster .*/));
  return { outage, rescue, restore };
}
