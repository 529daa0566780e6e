// Every recording and every case, for the tests of what must hold whatever is wrong.
import { causeCases } from './cases.ts';
import { after, NOW_MS } from './edits.ts';
import { recordingNames, replayed } from './recordings.ts';

const read = () => [
  ...recordingNames()
    .map(replayed)
    .map(({ recording, report }) => ({ ...recording, kinds: report.causes.map(({ kind }) => kind) })),
  ...causeCases.map(({ cause, edit }) => ({ situation: after(edit), site: {}, atMs: NOW_MS, kinds: [cause] })),
];

let situations: ReturnType<typeof read> | undefined;

export function allSituations(): ReturnType<typeof read> {
  situations ??= read();
  return situations;
}
