import type { Span } from '../../core/source.ts';
import { nearMiss } from '../hints/did-you-mean.ts';
import { spellingFix } from '../hints/fixes.ts';
import type { MapNode } from './document.ts';
import type { Findings } from './findings.ts';
import {
  applyKeywords,
  blockKeywords,
  handlerKeywords,
  includeKeywords,
  inheritedKeywords,
  type Keywords,
  playKeywords,
  taskKeywords,
  withoutEffect,
} from './keywords.ts';

/**
 * Reports each key that is not a keyword of `what`, such as "a play". `isOther` returns true for keys that are checked
 * elsewhere.
 */
export function checkKeywords(
  findings: Findings,
  map: MapNode,
  keywords: Keywords,
  what: string,
  isOther: (key: string) => boolean = () => false,
): void {
  for (const { key, keySpan } of map.entries) {
    if (!Object.hasOwn(keywords, key) && !isOther(key)) reportUnknownKeyword(findings, key, keySpan, keywords, what);
  }
}

/** The keywords that Ansible accepts on an import, although they have no effect there. */
const IDLE_ON_IMPORTS = ['async', 'poll', 'register'];

export function reportUnknownKeyword(
  findings: Findings,
  key: string,
  span: Span,
  keywords: Keywords,
  what: string,
): void {
  if (Object.hasOwn(withoutEffect, key)) {
    findings.warning('unknown-keyword', span, `\`${key}\` has no effect`, { hint: `remove it: ${withoutEffect[key]}` });
    return;
  }
  if (what.startsWith('`import_') && IDLE_ON_IMPORTS.includes(key)) {
    findings.warning('unknown-keyword', span, `\`${key}\` has no effect on ${what}`, { hint: 'write it on each task' });
    return;
  }
  const names = Object.keys(keywords);
  const instead = key.startsWith('with_') ? 'use `loop:` with a list, or an expression for one' : ownerOf(key, what);
  const fix = instead === undefined ? spellingFix(span, key, names) : undefined;
  const hint = instead ?? nearMiss(key, names);
  const doubt = isKeywordInAnsible(key, what) ? 'unsupported' : undefined;
  findings.error('unknown-keyword', span, `\`${key}\` is not a keyword of ${what}`, { hint, fix, doubt });
}

/** True for a keyword that Ansible accepts at this place, although quorate does not. */
function isKeywordInAnsible(key: string, what: string): boolean {
  if (what === '`import_tasks`' || what === '`import_role`') return ON_IMPORTS.includes(key);
  if (what === '`import_playbook`' || what === 'meta/main.yml') return ON_EVERYTHING.includes(key);
  return false;
}

const ON_IMPORTS = ['changed_when', 'failed_when', 'until', 'retries', 'delay', 'loop_control'];
const ON_EVERYTHING = [
  ...Object.keys(inheritedKeywords),
  'name',
  'vars',
  'run_once',
  'any_errors_fatal',
  'throttle',
  'timeout',
];

const owners: readonly (readonly [string, Keywords])[] = [
  ['a play', playKeywords],
  ['a block', blockKeywords],
  ['a task', taskKeywords],
  ['a handler', { listen: handlerKeywords.listen }],
  ['`include_tasks`', includeKeywords],
];

/** Returns a hint about where a misplaced keyword belongs. */
function ownerOf(key: string, what: string): string | undefined {
  if (what.startsWith('`include_') && Object.hasOwn(applyKeywords, key)) return 'write it in its `apply`';
  if (['rescue', 'always', 'undo'].includes(key)) return `\`${key}\` stands beside a \`block\``;
  const found = owners.filter(([, keywords]) => Object.hasOwn(keywords, key)).map(([owner]) => owner);
  return found.length > 0 ? `it is a keyword of ${found.join(' and of ')}` : undefined;
}
