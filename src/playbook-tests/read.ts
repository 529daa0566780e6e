import { isShippedName } from '../core/commands/next-command.ts';
import type { Outcome } from '../core/diagnostic.ts';
import type { Source } from '../core/source.ts';
import { FLAG_VALUES, isFlag } from '../etcd/model/flags.ts';
import { validateTests } from '../generated/test-validator.js';
import { whyImpossible } from '../lab/site/open-questions.ts';
import { didYouMean } from '../language/hints/did-you-mean.ts';
import { suggestPlaybooks } from '../language/hints/playbook-names.ts';
import { explain, nodeAt } from '../language/schemas/schema-errors.ts';
import { type Node, startOf } from '../language/syntax/document.ts';
import { Findings } from '../language/syntax/findings.ts';
import { toJson } from '../language/syntax/to-json.ts';
import { parseYaml } from '../language/syntax/yaml.ts';
import { namedFaults } from '../stage/named-faults.ts';
import { nodesUpTo } from '../stage/stage.ts';
import { faultsOf, platformsOf, playbookOf, releaseOf, sizesOf } from './cases.ts';
import { GIVEN_VALUES, PLACEHOLDER } from './given.ts';
import { type PlaybookTest, testFileSchema, type WrittenStub } from './schema.ts';

export interface KnownPlaybooks {
  readonly shipped: readonly string[];
  exists(path: string): boolean;
}

/** Reports an error at a path within one test. */
type Report = (path: readonly (string | number)[], message: string, hint?: string) => void;

const isValid = (value: unknown): value is readonly PlaybookTest[] => validateTests(value).length === 0;

/** Reads a test file. Diagnostics: `yaml-syntax`, `invalid-test`. */
export function readTests(source: Source, playbooks: KnownPlaybooks): Outcome<readonly PlaybookTest[]> {
  const { value: root, diagnostics } = parseYaml(source, { hasWords: false });
  if (diagnostics.length > 0) return { diagnostics };
  const found = new Findings();
  if (root?.kind !== 'list') {
    found.error('invalid-test', startOf(source), 'a test file is a list of tests', {
      hint: 'begin each test with `- name: …`',
    });
    return { diagnostics: found.diagnostics };
  }
  const tests: unknown = toJson(root);
  if (!isValid(tests)) {
    const wording = { what: 'the test file', part: 'key', root: startOf(source) };
    const all = explain(root, testFileSchema, validateTests(tests), [], wording);
    // A fault may be a string or a map, so the schema also reports a map with an unknown key as an invalid string. Drop
    // that duplicate.
    const unknownKeys = new Set(all.flatMap(({ kind, span }) => (kind === 'unknown' ? [span.start] : [])));
    for (const { kind, span, message, hint, key } of all) {
      if (kind === 'invalid' && unknownKeys.has(span.start)) continue;
      const better = adviceOnFault(source.text.slice(span.start, span.end), key);
      found.error('invalid-test', span, message.replace(/^`\d+\.(.*?)` of the test file/, '`$1`'), {
        hint: better ?? hint,
      });
    }
    return { diagnostics: found.diagnostics };
  }
  for (const [index, test] of tests.entries()) {
    const report = reporter(found, nodeAt(root, [index]));
    if (tests.findIndex(({ name }) => name === test.name) < index) report(['name'], 'another test has this name');
    checkPlaybook(test, source.name, playbooks, report);
    checkFaults(test, report);
    checkSite(test, report);
    checkHosts(test, report);
    checkInputs(test, report);
    checkOutcome(test, report);
    checkExpectedState(test, report);
    for (const [i, answer] of (test.answers ?? []).entries()) checkAnswer(answer, ['answers', i], report);
  }
  return found.diagnostics.length > 0 ? { diagnostics: found.diagnostics } : { value: tests, diagnostics: [] };
}

function reporter(found: Findings, test: Node): Report {
  return (path, message, hint) => found.error('invalid-test', nodeAt(test, path).span, message, { hint });
}

/** Returns a hint if a known fault is written in the wrong form, which the schema's own error would not explain. */
function adviceOnFault(written: string, key: string | undefined): string | undefined {
  if (!Object.hasOwn(namedFaults, written) || (key !== written && !/^\d+$/.test(key ?? ''))) return undefined;
  return namedFaults[written]?.target ? `name its host: \`${written}: node002\`` : `write only \`${written}\``;
}

function checkPlaybook(test: PlaybookTest, file: string, { shipped, exists }: KnownPlaybooks, report: Report): void {
  const playbook = playbookOf(test, file);
  const at = ['run', 'playbook'];
  if (!isShippedName(playbook)) {
    if (!exists(playbook)) report(at, `there is no file ${playbook}`, 'the path begins beside the test file');
  } else if (!shipped.includes(playbook)) {
    const hint = suggestPlaybooks(playbook, shipped) ?? `for a file, write ${playbook}.yml`;
    report(at, `there is no shipped playbook ${playbook}`, hint);
  }
}

function checkFaults(test: PlaybookTest, report: Report): void {
  const platforms = platformsOf(test);
  if (platforms.length === 0) report(['given', 'platform'], 'no platform has this playbook and these faults');
  for (const { name, fault, node, index } of faultsOf(test)) {
    const at = ['given', 'faults', index];
    const lacking = platforms.find(platform => !fault.platforms.includes(platform));
    if (lacking)
      report(at, `the platform ${lacking} cannot have the fault ${name}`, `use ${fault.platforms.join(', ')}`);
    if (fault.target === undefined) continue;
    for (const size of sizesOf(test)) {
      const all = nodesUpTo(size + (test.given?.spare ?? 0));
      const fitting = { host: all, member: all.slice(0, size), 'spare host': all.slice(size) }[fault.target];
      const hint = fitting.length > 0 ? `use one of ${fitting.join(', ')}` : 'add `spare: 1` to `given`';
      if (!fitting.includes(node)) report(at, `${name} needs a ${fault.target}, and ${node} is not one`, hint);
    }
  }
}

function checkSite(test: PlaybookTest, report: Report): void {
  const { given = {} } = test;
  for (const key of ['bcm', 'site'] as const)
    if (given[key] !== undefined && !platformsOf(test).includes('bcm'))
      report(['given', key], `\`${key}\` has no effect without the platform bcm`, 'remove it, or add that platform');
  const why = whyImpossible(given.site ?? [], releaseOf(test));
  if (why !== undefined) report(['given', 'site'], why, 'change `given.site`, or the release in `given.bcm`');
}

function checkHosts(test: PlaybookTest, report: Report): void {
  const { given = {}, expect = {} } = test;
  const nodes = nodesUpTo(Math.min(...sizesOf(test)) + (given.spare ?? 0));
  const check = (
    path: readonly (string | number)[],
    hosts: readonly string[] = [],
    others: readonly string[] = [],
  ): void => {
    for (const [i, host] of hosts.entries()) {
      if (nodes.includes(host) || others.includes(host)) continue;
      report([...path, i], `the cluster has no node ${host}`, `it has ${nodes.join(', ')}; \`given.spare\` adds more`);
    }
  };
  for (const key of ['voters', 'learners', 'healthy'] as const) check(['expect', key], expect[key]);
  for (const [i, { hosts }] of (expect.files ?? []).entries())
    check(['expect', 'files', i, 'hosts'], hosts, ['headnode']);
  for (const [group, hosts] of Object.entries(given.groups ?? {})) check(['given', 'groups', group], hosts);
  for (const path of Object.keys(given.files ?? {}))
    if (!path.startsWith('/')) report(['given', 'files', path], `the path ${path} is not absolute`);
}

function checkInputs(test: PlaybookTest, report: Report): void {
  for (const [input, value] of Object.entries(test.run.inputs ?? {})) {
    const [name, host] = PLACEHOLDER.exec(String(value))?.[1]?.split('.') ?? [];
    if (name === undefined) continue;
    const at = ['run', 'inputs', input];
    if (!Object.hasOwn(GIVEN_VALUES, name))
      report(at, `\`given\` has no value \`${name}\``, `it has ${Object.keys(GIVEN_VALUES).join(', ')}`);
    if (name === 'boot_id' && host === undefined) report(at, 'a boot ID needs its host', 'write given.boot_id.node001');
    if (name === 'snapshot' && !faultsOf(test).some(fault => fault.name === 'snapshot'))
      report(at, 'no snapshot is saved before the run', 'add `snapshot` to `given.faults`');
  }
}

function checkOutcome({ expect = {} }: PlaybookTest, report: Report): void {
  const { outcome } = expect;
  if (expect.risk !== undefined && outcome !== undefined && outcome !== 'refused')
    report(['expect', 'risk'], 'only a refused run has a risk', 'write `outcome: refused`');
  for (const key of ['task', 'message'] as const)
    if (outcome === 'done' && expect[key] !== undefined)
      report(['expect', key], `\`${key}\` describes an error, but the run is expected to be done`);
}

function checkExpectedState({ expect = {} }: PlaybookTest, report: Report): void {
  for (const [i, { path: _path, hosts: _hosts, exists, ...details }] of (expect.files ?? []).entries()) {
    const [detail] = Object.keys(details);
    if (exists === false && detail !== undefined)
      report(['expect', 'files', i, detail], `a file that must not exist has no \`${detail}\``);
  }
  for (const name of Object.keys(expect.settings ?? {}).filter(one => !isFlag(one))) {
    const asFlag = name
      .toLowerCase()
      .replaceAll('_', '-')
      .replace(/^(?:etcd)?-+/, '');
    const hint = isFlag(asFlag) ? `write \`${asFlag}\`` : didYouMean(asFlag, FLAG_VALUES.keys());
    report(['expect', 'settings', name], `etcd has no setting \`${name}\``, hint);
  }
}

const KEYS_OF_ANSWERS = {
  command: ['host', 'times', 'rc', 'stdout', 'stderr', 'does'],
  module: ['host', 'times', 'params', 'result', 'does'],
  lookup: ['term', 'value'],
};

function checkAnswer(answer: WrittenStub, at: readonly (string | number)[], report: Report): void {
  const [first, second] = Object.entries(KEYS_OF_ANSWERS).filter(([kind]) => kind in answer);
  if (!first || second) {
    report(at, 'an answer has exactly one of `command`, `module` and `lookup`');
    return;
  }
  const [kind, keys] = first;
  for (const key of Object.keys(answer))
    if (key !== kind && !keys.includes(key))
      report([...at, key], `the answer of a ${kind} has no \`${key}\``, `it has ${keys.join(', ')}`);
  if (kind === 'lookup' && answer.value === undefined) report(at, 'the answer of a lookup needs `value`');
}
