// Compares files, keys and the settings of the running members with `expect`. It reads them with plain commands, and
// never relies on what quorate reports.
import { matchesStars } from '../core/ansible/wildcards.ts';
import { normalValue } from '../etcd/model/flags.ts';
import { etcdctl, serves } from '../stage/by-hand.ts';
import type { Stage } from '../stage/stage.ts';
import type { Problem } from './problem.ts';
import type { Expectations, ExpectedFile } from './schema.ts';

type Expected = string | number | boolean | null;

export async function checkState(
  { files = [], keys, settings }: Expectations,
  stage: Stage,
  nodes: readonly string[],
): Promise<readonly Problem[]> {
  const problems: Problem[] = [];
  for (const file of files) problems.push(...(await checkFile(file, stage)));
  if (!keys && !settings) return problems;
  const serving: string[] = [];
  for (const node of nodes) if (await serves(stage, node)) serving.push(node);
  const [asked] = serving;
  if (asked === undefined)
    return [...problems, { message: 'no member serves after the run, so keys and settings cannot be read' }];
  return [...problems, ...(await checkKeys(keys, stage, asked)), ...(await checkSettings(settings, stage, serving))];
}

/** Reports only the first host on which the file differs, because the others usually differ in the same way. */
async function checkFile(file: ExpectedFile, stage: Stage): Promise<readonly Problem[]> {
  for (const host of file.hosts ?? stage.members) {
    const difference = await differenceOf(file, stage, host);
    if (difference !== undefined) return [{ message: `the test expects that ${file.path} on ${host} ${difference}` }];
  }
  return [];
}

async function differenceOf(file: ExpectedFile, stage: Stage, host: string): Promise<string | undefined> {
  const { path, exists = true, content, contains } = file;
  const status = await stage.exec(host, ['stat', '-L', '--format=%a %U %G', '--', path]);
  if (status.exitCode !== 0 && !status.stderr.includes('No such file'))
    return `can be read, but it cannot: ${status.stderr.trim()}`;
  if (status.exitCode !== 0) return exists ? 'exists, but it does not' : undefined;
  if (!exists) return 'does not exist, but it does';
  const [mode = '', owner, group] = status.stdout.trim().split(' ');
  if (file.mode !== undefined && Number.parseInt(file.mode, 8) !== Number.parseInt(mode, 8))
    return `has the mode ${file.mode}, but it has ${mode.padStart(4, '0')}`;
  if (file.owner !== undefined && file.owner !== owner) return `has the owner ${file.owner}, but it has ${owner}`;
  if (file.group !== undefined && file.group !== group) return `has the group ${file.group}, but it has ${group}`;
  if (content === undefined && contains === undefined) return undefined;
  const text = (await stage.exec(host, ['cat', '--', path])).stdout;
  const actual = text === '' ? 'it is empty' : `its content is:\n${text.trimEnd()}`;
  if (content !== undefined && !matchesStars(content.trimEnd(), text.trimEnd()))
    return `has the content “${content.trimEnd()}”, but ${actual}`;
  if (contains !== undefined && !matchesStars(`*${contains.trimEnd()}*`, text))
    return `contains “${contains.trimEnd()}”, but ${actual}`;
  return undefined;
}

async function checkKeys(keys: Expectations['keys'], stage: Stage, asked: string): Promise<readonly Problem[]> {
  const problems: Problem[] = [];
  for (const [key, expected] of Object.entries(keys ?? {})) {
    const answer: { kvs?: { value?: string }[] } = JSON.parse(
      await etcdctl(stage, asked, 'get', '--write-out=json', '--', key),
    );
    const [found] = answer.kvs ?? [];
    const actual = found && Buffer.from(found.value ?? '', 'base64').toString();
    if (!isAsExpected(expected, actual))
      problems.push({
        message: `the test expects that the key ${key} ${stateOf(expected)}, but it ${stateOf(actual)}`,
      });
  }
  return problems;
}

async function checkSettings(
  settings: Expectations['settings'],
  stage: Stage,
  serving: readonly string[],
): Promise<readonly Problem[]> {
  const running = new Map<string, ReadonlyMap<string, string>>();
  for (const node of settings ? serving : []) running.set(node, await stage.settingsOf(node));
  return Object.entries(settings ?? {}).flatMap(([name, given]) => {
    const isByHost = typeof given === 'object' && given !== null;
    const byHost = isByHost ? Object.entries(given) : serving.map((node): [string, Expected] => [node, given]);
    const problems = byHost.flatMap(([node, expected]): readonly Problem[] => {
      const start = `the test expects that the setting ${name} on ${node} ${stateOf(expected)}`;
      if (!running.has(node)) return [{ message: `${start}, but no member serves there` }];
      const written = running.get(node)?.get(name);
      const actual = written && normalValue(name, written);
      if (isAsExpected(expected === null ? null : normalValue(name, String(expected)), actual)) return [];
      const hint =
        'a member takes a new setting when it is restarted, and a changed unit needs a daemon-reload before that';
      return [{ message: `${start}, but it ${stateOf(actual)}`, hint }];
    });
    return problems.slice(0, 1);
  });
}

function isAsExpected(expected: Expected, actual: string | undefined): boolean {
  return expected === null ? actual === undefined : actual !== undefined && matchesStars(String(expected), actual);
}

const stateOf = (value: Expected | undefined): string =>
  value === null || value === undefined ? 'is not set' : `is “${value}”`;
