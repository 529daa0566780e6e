import { act, type Module } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';

/**
 * Creates a placeholder for a custom module whose code was not run. It takes any parameters, returns anything, and may
 * do anything. `file` is the path shown in messages.
 */
export function unreadModule(name: string, file: string): Module {
  const anything = Type.Object({}, { additionalProperties: true });
  const module = act({
    name,
    summary: '',
    description: '',
    params: anything,
    returns: anything,
    examples: [],
    guarded: true,
    repeat: () => 'never',
    risks: () => [{ kind: 'opaque', command: name }],
    apply: () => Promise.reject(new Error(`${file} was not read`)),
  });
  return { ...module, file, freeForm: 'text', checkParams: () => [], isUnread: true };
}
