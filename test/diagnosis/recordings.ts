// The recordings of `quorate status` that `npm run record` has made on practice clusters.
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { type Replay, replayText } from '../../src/cli/status/recordings.ts';
import type { StatusReport } from '../../src/diagnosis/report.ts';

const FOLDER = fileURLToPath(new URL('recordings', import.meta.url));
const ENDING = '.json.gz';

export const recordingPath = (name: string): string =>
  `${FOLDER}/${name
    .toLowerCase()
    .replaceAll("'", '')
    .replace(/[^a-z\d]+/g, '-')}${ENDING}`;

export const recordingNames = (): readonly string[] =>
  readdirSync(FOLDER)
    .filter(file => file.endsWith(ENDING))
    .map(file => file.slice(0, -ENDING.length));

export const recordingText = (name: string): string => gunzipSync(readFileSync(recordingPath(name))).toString();

export function replayedText(text: string): Replay {
  const replay = replayText(text);
  if ('why' in replay) throw new Error(replay.why);
  return replay.value;
}

export const replayed = (name: string): Replay => replayedText(recordingText(name));

export const reportOfText = (text: string): StatusReport => replayedText(text).report;
