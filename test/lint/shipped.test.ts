// The shipped playbooks have no findings. To show that the rules do see through their includes and loops, each is also
// broken in one place, which the matching rule must report.
// `found` lints a playbook and returns its findings as "FILE CODE", after applying the edit `by` to `files`, if given.
// `instead(from, to)` makes such an edit. `withoutWait` and `withoutSnapshot` replace those tasks with a plain read.
import { readdir, readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { lint } from '../../src/lint/lint.ts';
import { modules } from '../../src/modules/index.ts';
import { foldersOf, validatorsOf } from '../support/playbook-world.ts';

const world = { modules: new Map(modules.map(module => [module.name, module])), validators: validatorsOf(modules) };
const paths = (await readdir('playbooks', { recursive: true })).filter(path => path.endsWith('.yml')).toSorted();
const texts = new Map(
  await Promise.all(paths.map(async path => [path, await readFile(`playbooks/${path}`, 'utf8')] as const)),
);

const varsFolders = foldersOf(Object.fromEntries(texts));

async function found(
  path: string,
  spoilt?: { readonly files: readonly string[]; readonly by: (text: string) => string },
) {
  const readFile = (name: string) => {
    const text = texts.get(name);
    if (text === undefined || !spoilt?.files.includes(name)) return text;
    const other = spoilt.by(text);
    expect(other, `${name} is spoilt`).not.toBe(text);
    return other;
  };
  return (await lint([path], { ...world, readFile, varsFolders, shipped: '.' })).map(
    ({ code, span }) => `${span?.source.name} ${code}`,
  );
}

const add = 'steps/add-member.yml';
const remove = 'steps/remove-member.yml';
const join = 'platforms/bcm/join.yml';

const instead = (from: RegExp | string, to: string) => (text: string) => text.replaceAll(from, to);
const withoutWait = instead(/^( +)wait_for_learner:.*(\n\1 .*)*/gm, '$1etcd_status:');
const withoutSnapshot = instead(/(?<!restarts the voters\s+)etcd_snapshot: .*/g, 'etcd_status:');

/** These files cannot be split, because a procedure of the article may span only nine files (docs/article.sweep). */
const LONGER_FILES = { [join]: 150, [remove]: 123, 'replace-online-member.yml': 138 };
const isTooLong = ([path, text]) => text.trimEnd().split('\n').length > (LONGER_FILES[path] ?? 100);

describe('shipped playbooks', () => {
  const playbooks = paths.filter(path => !path.includes('/'));

  test.each(paths.filter(path => !path.startsWith('common/')))('%s has no findings', async path =>
    expect(await found(path)).toEqual([]),
  );

  test('keep to their limit of lines, and have one play each, and no numbers in front of their names', () => {
    expect([...texts].filter(isTooLong).map(([path]) => path)).toEqual([]);
    expect(playbooks.filter(path => texts.get(path)?.match(/^- /gm)?.length !== 1)).toEqual([]);
    expect(paths.filter(path => /name: "?\d/.test(texts.get(path) ?? ''))).toEqual([]);
  });

  test('have no line of more than 120 columns', () => {
    expect(paths.filter(path => /^.{121}/m.test(texts.get(path) ?? ''))).toEqual([]);
  });

  test.each<[playbook: string, files: readonly string[], by: (text: string) => string, finding: string]>([
    ['extend-to-three.yml', [add, join], withoutWait, `${add} unwatched-promotion`],
    ['migrate-member.yml', [add, join], withoutWait, `${add} unwatched-promotion`],
    ['add-member.yml', ['add-member.yml', remove, join], withoutSnapshot, `${join} late-snapshot`],
    ['add-member.yml', [join], instead(/ +- \{ name: .*, nodes_absent: .*\n/g, ''), `${join} overlay-left`],
    [
      'extend-to-three.yml',
      [remove],
      instead("'set-data-aside' in", "'set-data-asside' in"),
      `${remove} type-mismatch`,
    ],
    ['migrate-member.yml', [join], instead("'join' not in", "'joinn' not in"), `${join} type-mismatch`],
    [
      'remove-member.yml',
      [remove],
      instead('state: absent }\n', 'state: absent }\n          ignore_errors: true\n'),
      `${remove} ignored-failure`,
    ],
  ])('%s gets the expected finding if %s is broken (%#)', async (path, files, by, finding) => {
    // Removing a step may leave a param unused.
    const findings = (await found(path, { files, by })).filter(one => !one.endsWith(' unused-name'));
    expect(new Set(findings)).toEqual(new Set([finding]));
  });

  test('migrate-member gets parallel-change if it is edited to run on several hosts', async () => {
    const by = instead(/hosts: headnode\n +expect_hosts: 1/g, 'hosts: etcd');
    const codes = await found('migrate-member.yml', { files: ['migrate-member.yml'], by });
    expect(new Set(codes)).toEqual(new Set([`${remove} parallel-change`, `${add} parallel-change`]));
  });
});
