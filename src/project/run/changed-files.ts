import { createPatch } from 'diff';
import { Cancelled } from '../../core/failure.ts';
import { visibleLine, visibleText } from '../../core/visible.ts';
import { SHIPPED } from '../../history/recorded-files.ts';
import { askYesNo } from '../../io/ask-yes-no.ts';
import type { Io } from '../../io/io.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { inventoryOf, type LoadedPlan, maskOf, portablePath } from './run-origin.ts';

/** A change since the run began, either to a file or to the list of hosts. */
export interface Difference {
  readonly what: string;
  /** The change in the format of `diff -u`. */
  readonly patch: string;
}

/** Compares the playbook, its files and the hosts with those at the start of the run. */
export function changesSinceStart(
  io: Io,
  about: RunMetadata,
  { plan, inventory, files }: LoadedPlan,
): readonly Difference[] {
  const mask = maskOf({ plan, inventory }, io);
  const now = new Map(
    [...files].map(([path, text]) => [portablePath({ ...io, cwd: about.cwd }, path), mask.apply(text)]),
  );
  // Shipped files come from the journal. If one is not read now, it has the steps of a platform that was merged into
  // another.
  const ofUser = Object.keys(about.files).filter(path => !path.startsWith(SHIPPED));
  const paths = new Set([...ofUser, ...now.keys()]);
  const texts = [...paths].map(path => ({ what: path, before: about.files[path] ?? '', after: now.get(path) ?? '' }));
  const own = about.options.inventory !== undefined;
  // Journals of the first release do not record the implicit names of this machine.
  const recorded = new Set(about.inventory.hosts.map(host => host.name));
  const compared = new Map([...inventory.hosts].filter(([name, host]) => !host.isImplicit || recorded.has(name)));
  const hosts = {
    what: `hosts (${about.inventory.origin})`,
    before: hostLines(about.inventory, own),
    after: hostLines(mask.apply(inventoryOf({ ...inventory, hosts: compared })), own),
  };
  return [...texts, hosts]
    .filter(({ before, after }) => before !== after)
    .map(({ what, before, after }) => ({ what, patch: patchOf(what, before, after) }));
}

/**
 * Lists the hosts, one per line. Their connection is left out, because this may be the other head node. Groups are
 * compared only if they come from a file.
 */
function hostLines({ hosts, groups }: RunMetadata['inventory'], withGroups: boolean): string {
  const lines = hosts.map(({ connection: _connection, ...host }) => JSON.stringify(host));
  const named = withGroups ? Object.entries(groups).map(([name, members]) => `[${name}] ${members.join(' ')}`) : [];
  return [...lines, ...named, ''].join('\n');
}

/** Returns the diff of a file. A new or deleted file is shown only by name. */
function patchOf(what: string, before: string, after: string): string {
  if (before === '') return `+++ ${what}: did not exist\n`;
  if (after === '') return `--- ${what}: no longer exists\n`;
  const [, , ...lines] = createPatch(what, before, after, 'when the run began', 'now', { context: 2 }).split('\n');
  return lines.join('\n');
}

interface Confirmation {
  /** True if the user has answered yes in advance. */
  readonly isAccepted: boolean;
  /** The command for a new run, unless the user wants to take the run back. */
  readonly newRun: string | undefined;
  readonly stop: AbortSignal;
}

/**
 * Shows the changes and asks whether to continue with the current files. Returns false if there is no terminal. Throws
 * `Cancelled` if the answer is no.
 */
export async function confirmChangedFiles(
  io: Io,
  about: RunMetadata,
  planned: LoadedPlan,
  { isAccepted, newRun, stop }: Confirmation,
): Promise<boolean> {
  const found = changesSinceStart(io, about, planned);
  if (found.length === 0) return true;
  const names = found.map(({ what }) => what).join(', ');
  io.err.write(`quorate: changed since the run began: ${visibleLine(names)} [plan-changed]\n`);
  for (const { patch } of found) io.err.write(`${visibleText(patch).trimEnd()}\n`);
  if (isAccepted) return true;
  if (newRun !== undefined) {
    io.err.write(
      'In a resume, completed tasks keep what they wrote, even if that came from a value that has changed.\n',
    );
    io.err.write(`  → to correct that too, run the playbook again: ${visibleLine(newRun)}\n`);
  }
  const question =
    newRun === undefined ? 'Undo with the current version?' : 'Resume, and leave the completed tasks as they are?';
  const answer = await askYesNo(io, question, stop);
  if (answer === false) throw new Cancelled('interrupted by the user');
  return answer === true;
}
