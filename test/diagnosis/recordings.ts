// The recordings of `quorate status` that `npm run record` has made on practice clusters.
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';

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
