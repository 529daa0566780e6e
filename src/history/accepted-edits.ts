import type { RunEvent } from '../core/event.ts';
import type { RunMetadata } from '../runner/journal/format.ts';
import type { JournalContents } from '../runner/journal/read.ts';

/** Returns the description of a run with the files, hosts and inputs that its resumes have accepted since. */
export function withAcceptedEdits({ header, events }: JournalContents): RunMetadata {
  let { about } = header;
  for (const event of events) {
    if (event.type !== 'edits-accepted') continue;
    const {
      files,
      inventory = about.inventory,
      variables,
      inputs = {},
      writtenInputs = {},
      inputFiles = [],
      secrets = [],
    } = event;
    const accepted = variables
      ? { variables, inputs, writtenInputs, inputFiles, secrets }
      : correctedInputs(about, event);
    about = { ...about, files: { ...about.files, ...files }, inventory, ...accepted };
  }
  return about;
}

/** An event of format 13 has only the inputs that were corrected. */
function correctedInputs(
  about: RunMetadata,
  event: Extract<RunEvent, { type: 'edits-accepted' }>,
): Partial<RunMetadata> {
  const kept = Object.entries(about.writtenInputs ?? {}).filter(([name]) => !Object.hasOwn(event.inputs ?? {}, name));
  return {
    inputs: { ...about.inputs, ...event.inputs },
    secrets: [...about.secrets, ...(event.secrets ?? [])],
    overridden: event.overridden ?? about.overridden ?? [],
    writtenInputs: { ...Object.fromEntries(kept), ...event.writtenInputs },
  };
}

/** Returns the latest stamps of the local files. There are none if a killed process may have changed those files since. */
export function localFileStamps({ events }: JournalContents): Readonly<Record<string, string>> {
  const last = events.findLast(event => event.type === 'changing' || (event.type === 'run-ended' && event.localFiles));
  return (last?.type === 'run-ended' && last.localFiles) || {};
}
