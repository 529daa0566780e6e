import type { RunMetadata } from '../runner/journal/format.ts';
import type { JournalContents } from '../runner/journal/read.ts';

/** Returns the description of a run with the files, hosts and inputs that its resumes have accepted since. */
export function withAcceptedEdits({ header, events }: JournalContents): RunMetadata {
  let { about } = header;
  for (const event of events) {
    if (event.type !== 'edits-accepted') continue;
    const { files, inventory = about.inventory, variables = about.variables } = event;
    const { inputs = {}, writtenInputs = {}, inputFiles = [], secrets = [] } = event;
    const accepted = { inventory, inputs, writtenInputs, inputFiles, secrets, ...(variables && { variables }) };
    about = { ...about, files: { ...about.files, ...files }, ...accepted };
  }
  return about;
}

/** Returns the latest stamps of the local files. There are none if a killed process may have changed those files since. */
export function localFileStamps({ events }: JournalContents): Readonly<Record<string, string>> {
  const last = events.findLast(event => event.type === 'changing' || (event.type === 'run-ended' && event.localFiles));
  return (last?.type === 'run-ended' && last.localFiles) || {};
}
