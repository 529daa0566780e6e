import { type Code, codes } from '../core/codes.ts';
import { procedureCodes } from './procedure/findings.ts';
import { rules } from './rules.ts';

/**
 * The codes whose severity a team can change, because `run` accepts such playbooks or checks them against the live
 * cluster. For errors of all other codes `run` refuses the playbook, so lowering their severity would only hide that.
 */
const adjustable: readonly Code[] = [
  'boolean-string',
  'unused-name',
  'hidden-name',
  'unmasked-secret',
  'unsure-result',
  'unsupported',
  'not-checked',
  'lint-limit',
  'outside-file',
  'unread-module',
  'encrypted-value',
  ...procedureCodes,
  ...rules.map(rule => rule.code),
  'unused-ignore',
  'obsolete-baseline',
];

export function isAdjustable(code: Code): boolean {
  return adjustable.includes(code);
}

/** Each adjustable code with its meaning. */
export const adjustableCodes: readonly (readonly [Code, string])[] = adjustable.map(code => [code, codes[code]]);

export function isCode(text: string): text is Code {
  return Object.hasOwn(codes, text);
}
