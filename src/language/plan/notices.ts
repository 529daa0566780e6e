import {
  type DifferenceName,
  type DifferenceUses,
  type Semantics,
  semanticDifferences,
  semanticsWarning,
} from '../../core/ansible/semantics.ts';
import type { Diagnostic } from '../../core/diagnostic.ts';
import { type Play, type Step, stepsOf } from '../../core/plan.ts';
import type { Source } from '../../core/source.ts';
import type { Machine } from '../../core/template.ts';
import { pathsOf } from '../analysis/local-files.ts';
import { lookupFolders } from '../runtime/lookups/lookup-paths.ts';
import { ambiguousBackslashes } from './backslashes.ts';
import { failureUses } from './failure-notices.ts';
import { jsonStringNotices } from './json-strings.ts';
import { ambiguousLineBreaks } from './line-breaks.ts';
import { writtenStrings } from './written-strings.ts';

/**
 * Returns one notice per difference from Ansible that can affect the plays, at its first occurrence. A user who has
 * `chosen` Ansible's semantics is told only about what still differs.
 */
export function noticesOf(
  plays: readonly Play[],
  sources: readonly Source[],
  chosen: Semantics | undefined,
  settled: readonly DifferenceName[],
  machine?: Pick<Machine, 'text'>,
): readonly Diagnostic[] {
  if (chosen === 'quorate') return [];
  const strings = writtenStrings(sources);
  const remaining = jsonStringNotices(strings);
  if (chosen === 'ansible') return remaining;
  const uses: DifferenceUses = [
    ...plays.flatMap(play => usesInPlay(play, sources)),
    ...sources.flatMap(usesInText),
    ...sources.flatMap(source => parsedNumbers(source, machine)),
    ...ambiguousBackslashes(strings).map(span => ['backslashes', span] as const),
    ...ambiguousLineBreaks(strings).map(span => ['line-breaks', span] as const),
  ];
  const first = new Map(uses.toReversed());
  return [
    ...[...first].flatMap(([name, span]) => (settled.includes(name) ? [] : semanticsWarning(name, span))),
    ...remaining,
  ];
}

function usesInPlay(play: Play, sources: readonly Source[]): DifferenceUses {
  const steps = [...stepsOf([...play.tasks, ...play.handlers])];
  const hasSeveralHosts = play.hosts.length > 1 || play.begin !== undefined;
  const once = hasSeveralHosts ? steps.filter(({ step }) => runsOnce(step)) : [];
  const differing = once.filter(({ isConditional }) => isConditional || play.serial !== undefined);
  const seesOrder =
    play.serial !== undefined ||
    once.length > 0 ||
    steps.some(({ step }) => step.kind === 'task' && step.throttle !== undefined) ||
    sources.some(({ text }) => /play_(?:hosts|batch)/.test(text));
  const ends = steps.filter(({ step }) => step.kind === 'end' && step.of !== 'role' && play.handlers.length > 0);
  const flushes = steps.filter(({ step, isConditional }) => step.kind === 'flush' && isConditional);
  const { otherHosts } = play;
  const hasOthers = otherHosts?.hosts.toSorted().join() !== play.hosts.toSorted().join();
  return [
    ...differing.map(({ step }) => ['run-once', step.span] as const),
    ...steps.flatMap(({ step }) => (recurses(step) ? [['modes', step.span] as const] : [])),
    ...(/\{[{%]/.test(JSON.stringify(play.extraVars ?? {})) ? [['extra-vars', play.span] as const] : []),
    ...steps.flatMap(({ step }) => (copiesFolderOnHost(step) ? [['copied-folders', step.span] as const] : [])),
    ...steps.flatMap(({ step }) => (testsMissingFetch(step, sources) ? [['missing-fetch', step.span] as const] : [])),
    ...rolesWithOtherKeywords(steps.map(({ step }) => step)).map(({ span }) => ['roles', span] as const),
    ...failureUses(play),
    ...flushes.map(({ step }) => ['handlers', step.span] as const),
    ...ends.map(({ step }) => ['handlers', step.span] as const),
    // If a play's hosts are chosen only when it begins, assume that their order may differ from Ansible's. A play
    // that selects or orders its hosts by etcd's members was not written for Ansible.
    ...(play.begin && !play.needsMembers && seesOrder && !otherHosts ? [['hosts', play.span] as const] : []),
    ...(otherHosts && (seesOrder || hasOthers) ? [['hosts', otherHosts.span] as const] : []),
  ];
}

function runsOnce(step: Step): boolean {
  if (step.kind === 'include') return step.runOnce !== undefined;
  if (step.kind !== 'task') return false;
  return step.runOnce !== undefined || (step.module.kind === 'control' && step.module.oncePerPlay === true);
}

function recurses(step: Step): boolean {
  if (step.kind !== 'task' || step.module.name !== 'file') return false;
  const given = new Set(step.args.entries?.map(([name]) => name));
  return given.has('recurse') && !given.has('follow');
}

function copiesFolderOnHost(step: Step): boolean {
  if (step.kind !== 'task' || step.module.name !== 'copy') return false;
  const given = new Set(step.args.entries?.map(([name]) => name));
  return given.has('remote_src') && given.has('directory_mode');
}

/** Matches `.dest is defined`, `.dest | default(…)`, `selectattr('dest', 'defined')` and `'dest' in`. */
const TESTS_FOR_DEST =
  /\bdest(?:["']\])? ?(?:is (?:not )?(?:un)?defined\b|\| ?d(?:efault)?\b)|["']dest["'](?:, ?["'](?:un)?defined| (?:not )?in\b)/;

/** True for a `fetch` that may find no file, in a playbook that tests whether a result has `dest`. */
function testsMissingFetch(step: Step, sources: readonly Source[]): boolean {
  if (step.kind !== 'task' || step.module.name !== 'fetch' || step.register === undefined) return false;
  const given = new Set(step.args.entries?.map(([name]) => name));
  return given.has('fail_on_missing') && sources.some(({ text }) => TESTS_FOR_DEST.test(text));
}

/** Returns the uses of roles that differ from an earlier use only in keywords that Ansible does not compare. */
function rolesWithOtherKeywords(steps: readonly Step[]): readonly Step[] {
  const firstKeywords = new Map<string, string>();
  return steps.filter(step => {
    if (step.kind !== 'include' || !step.identity || step.identity.allowsDuplicates) return false;
    const { key, keywords } = step.identity;
    if (!firstKeywords.has(key)) firstKeywords.set(key, keywords);
    return firstKeywords.get(key) !== keywords;
  });
}

/** Matches a filter that parses text, and captures the name of the file if the text comes straight from one. */
const PARSES =
  /(?:lookup\(["'](?:ansible\.builtin\.)?file["'], ?["']([^"'\n]{1,200})["']\) ?\| ?)?\bfrom_(?:json|yaml)\b/g;

/** Matches a whole float, an octal, a very long integer, or a number as a key. */
const AMBIGUOUS_NUMBER = /(?<![\w."])(?:\d+\.0+|[\d.]+e[+-]?\d+|0\d+|\d{16,})(?![\w.])|(?<![\w.])\d+:\s/i;

function parsedNumbers(source: Source, machine: Pick<Machine, 'text'> | undefined): DifferenceUses {
  const isHarmless = (file: string): boolean => {
    try {
      const text = machine?.text(pathsOf(file, lookupFolders(source.name)));
      return text !== undefined && !AMBIGUOUS_NUMBER.test(text);
    } catch {
      // The lookup reports why the file cannot be read.
      return false;
    }
  };
  return [...source.text.matchAll(PARSES)]
    .filter(([, file]) => file === undefined || !isHarmless(file))
    .map(({ index, 0: text }) => ['parsed-numbers', { source, start: index, end: index + text.length }]);
}

const isMeaning = (name: string): name is DifferenceName => Object.hasOwn(semanticDifferences, name);

function usesInText(source: Source): DifferenceUses {
  // Skip role metadata, which provides no values to the run.
  if (/(?:^|\/)meta\/[^/]+$/.test(source.name)) return [];
  return Object.entries(semanticDifferences).flatMap(([name, meaning]) => {
    if (!('signs' in meaning) || !isMeaning(name)) return [];
    const found = meaning.signs.flatMap(sign => [sign.exec(source.text)].filter(match => match !== null));
    return found.map(({ index, 0: text }) => [name, { source, start: index, end: index + text.length }] as const);
  });
}
