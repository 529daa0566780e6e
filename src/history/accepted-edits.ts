import type { RunMetadata } from '../runner/journal/format.ts';
import type { JournalContents } from '../runner/journal/read.ts';

/** Returns the description of a run with the files, hosts and inputs that its resumes have accepted since. */
export function withAcceptedEdits({ header, events }: JournalContents): RunMetadata {
  let { about } = header;
  for (const event of events) {
    if (event.type !== 'edits-accepted') continue;
    const kept = Object.entries(about.writtenInputs ?? {}).filter(([name]) => !Object.hasOwn(event.inputs ?? {}, name));
    about = {
      ...about,
      files: { ...about.files, ...event.files },
      inventory: event.inventory ?? about.inventory,
      inputs: { ...about.inputs, ...event.inputs },
      secrets: [...about.secrets, ...(event.secrets ?? [])],
      overridden: event.overridden ?? about.overridden ?? [],
      writtenInputs: { ...Object.fromEntries(kept), ...event.writtenInputs },
    };
  }
  return about;
}

/** Returns the latest stamps of the local files. There are none if a killed process may have changed those files since. */
export function localFileStamps({ events }: JournalContents): Readonly<Record<string, string>> {
  const last = events.findLast(event => event.type === 'changing' || (event.type === 'run-ended' && event.localFiles));
  return (last?.type === 'run-ended' && last.localFiles) || {};
}
