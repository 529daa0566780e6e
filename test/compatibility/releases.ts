// The fixtures that each release made with record-release.sh and record-surface.ts. They are never edited.
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isFields } from '../../src/compatibility/both-names.ts';

const folder = fileURLToPath(new URL('releases', import.meta.url));

export const releases: readonly string[] = readdirSync(folder).sort();

/** From 0.2.0 on, as paths that the functions below take in the place of a release. */
export const laterReleases: readonly string[] = readdirSync(`${folder}/../later-releases`)
  .sort()
  .map(commit => `../later-releases/${commit}`);

/** The release from which the test of an upgrade with real programs starts. */
export const NEWEST_RELEASE = '6293ac46';

export const fixturePath = (release: string, path: string): string => `${folder}/${release}/${path}`;

export const fixture = (release: string, path: string): string => readFileSync(fixturePath(release, path), 'utf8');

/** A release's playbook as `runOn` takes it: relative to the shipped ones. */
export const copyOfPlaybook = (release: string, name: string): string =>
  `../test/compatibility/releases/${release}/playbooks/${name}`;

/** The fields of a release's JSON output that today's output lacks, or has with another type. */
export function missingFields(release: string, output: string, today: unknown): readonly string[] {
  const present = new Set(fieldsIn(today, ''));
  return [...new Set(fieldsIn(JSON.parse(fixture(release, output)), ''))].filter(field => !present.has(field));
}

function fieldsIn(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return [`${path}: list`, ...value.flatMap(item => fieldsIn(item, `${path}[]`))];
  if (isFields(value)) return Object.entries(value).flatMap(([name, field]) => fieldsIn(field, `${path}.${name}`));
  return value === undefined ? [] : [`${path}: ${value === null ? 'null' : typeof value}`];
}
