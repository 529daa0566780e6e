import type { Json } from '../core/value.ts';
import { formerInputs } from './former-names.ts';

/** Removes the inputs of a shipped playbook that no longer have an effect, and returns a notice for each. */
export function withoutFormerInputs(
  playbook: string,
  given: Readonly<Record<string, Json>>,
): { readonly values: Readonly<Record<string, Json>>; readonly notices: readonly string[] } {
  const values = { ...given };
  const notices: string[] = [];
  for (const { names, why } of formerInputs.filter(({ playbooks }) => playbooks.includes(playbook))) {
    for (const name of names.filter(one => Object.hasOwn(values, one))) {
      delete values[name];
      notices.push(`the input \`${name}\` has no effect: ${why}`);
    }
  }
  return { values, notices };
}
