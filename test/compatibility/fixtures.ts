// The files that releases have printed and stored. They are never edited.
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Site } from '../support/cli.ts';

/** The commit of the last release, which has made `fixtures/release`. */
export const RELEASE = 'f47d204db';

/** The folder in which the fixtures were made, on the head node of a practice cluster. */
const MADE_IN = '/root/site';

export const fixturePath = (path: string): string => fileURLToPath(new URL(`fixtures/${path}`, import.meta.url));

export const fixture = (path: string): string => readFileSync(fixturePath(path), 'utf8');

/**
 * Puts a stored journal into the site's state directory, as if its run had begun there. Returns the name of the run.
 * `editValues` must keep the length of each line, because the journal has their offsets.
 */
export async function addJournal(
  here: Site,
  name: string,
  edit = (text: string) => text,
  editValues = (text: string, _run: string) => text,
): Promise<string> {
  const text = edit(fixture(`stored/journal/${name}.jsonl`)).replaceAll(MADE_IN, here.folder);
  const { run } = JSON.parse(text.slice(0, text.indexOf('\n')));
  await here.write(`state/runs/${run}/journal.jsonl`, text);
  const values = `stored/values/${name}.jsonl`;
  if (existsSync(fixturePath(values)))
    await here.write(`state/runs/${run}/values.jsonl`, editValues(fixture(values), run));
  return run;
}

/** Lists the fields of the release's JSON output that today's output lacks, or has with another type. */
export function missingFields(output: string, ...today: unknown[]): readonly string[] {
  const present = new Set(today.flatMap(one => fieldsIn(one, '')));
  const released = new Set(fieldsIn(JSON.parse(fixture(`release/output/${output}.json`)), ''));
  return [...released.difference(present)].map(field => `${output}: ${field}`);
}

function fieldsIn(value: unknown, path: string): readonly string[] {
  if (value === undefined) return [];
  if (value === null) return [`${path}: null`];
  if (Array.isArray(value)) return [`${path}: list`, ...value.flatMap(item => fieldsIn(item, `${path}[]`))];
  if (typeof value !== 'object') return [`${path}: ${typeof value}`];
  return Object.entries(value).flatMap(([name, field]) => fieldsIn(field, `${path}.${name}`));
}
