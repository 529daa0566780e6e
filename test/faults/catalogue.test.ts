import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { recordingNames, recordingPath } from '../diagnosis/recordings.ts';
import { catalogue } from './catalogue.ts';

test('every recording is named after a fault, so that `npm run record` can make it again', () => {
  const names = Object.keys(catalogue).map(name => basename(recordingPath(name), '.json.gz'));
  expect(new Set(names).size).toBe(names.length);
  expect(recordingNames().filter(name => !names.includes(name))).toEqual([]);
});
