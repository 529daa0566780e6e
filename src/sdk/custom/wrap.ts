import { Failure } from '../../core/failure.ts';
import type { Risk } from '../../core/guard.ts';
import type { Module } from '../../core/module.ts';
import type { Validate } from '../../core/validate.ts';
import { type ModuleFunction, whyWrongValue } from './returned.ts';

/**
 * Wraps a custom module for the runner. Its exceptions are reported as the module's errors, not as bugs in quorate. Its
 * effects are unknown to the guards, so the membership is compared before and after it runs.
 */
export function wrapCustomModule(module: Module, file: string, checkParams: Validate): Module {
  const checked = <T>(name: ModuleFunction, value: T): T => {
    const why = whyWrongValue(module.kind, name, value);
    if (why === undefined) return value;
    throw new Failure('invalid-module', `${file}: ${why}`, {
      note: 'docs/writing-a-module.md shows what each function returns',
    });
  };
  const sync = <A extends readonly unknown[], T>(name: ModuleFunction, call: (...args: A) => T) => {
    return (...args: A): T => {
      try {
        return checked(name, call(...args));
      } catch (error) {
        throw asModuleFailure(error, file);
      }
    };
  };
  const async = <A extends readonly unknown[], T>(name: ModuleFunction, call: (...args: A) => Promise<T>) => {
    return async (...args: A): Promise<T> => {
      try {
        return checked(name, await call(...args));
      } catch (error) {
        throw asModuleFailure(error, file);
      }
    };
  };
  const own = { checkParams, file };
  switch (module.kind) {
    case 'observe':
      return { ...module, ...own, observe: async('observe', (probe, params) => module.observe(probe, params)) };
    case 'converge':
      return {
        ...module,
        ...own,
        observe: async('observe', (probe, params, applied) => module.observe(probe, params, applied)),
        risks: sync('risks', (params, state) => opaque(module.name, checked('risks', module.risks(params, state)))),
        apply: async('apply', (host, params, state) => module.apply(host, params, state)),
        settleMs: sync('settleMs', params => module.settleMs(params)),
      };
    case 'act': {
      const { done } = module;
      return {
        ...module,
        ...own,
        ...(done ? { done: async('done', (probe, params) => done.call(module, probe, params)) } : {}),
        repeat: sync('repeat', params => module.repeat(params)),
        risks: sync('risks', (params, host, files) =>
          opaque(module.name, checked('risks', module.risks(params, host, files))),
        ),
        apply: async('apply', (host, params) => module.apply(host, params)),
      };
    }
    case 'control':
      return { ...module, ...own, control: sync('control', params => module.control(params)) };
  }
}

/** Adds the `opaque` risk, unless the module declares a membership change, which is verified afterwards anyway. */
function opaque(name: string, risks: readonly Risk[]): readonly Risk[] {
  return risks.some(risk => risk.kind === 'membership') ? risks : [...risks, { kind: 'opaque', command: name }];
}

function asModuleFailure(error: unknown, file: string): unknown {
  if (error instanceof Failure) return error;
  const why = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  return new Failure('task-failed', `${file} threw ${why}${placeIn(error, file)}`, {
    note: 'throw a `Failure` with the cause where it is not a mistake of the module',
    cause: error,
  });
}

/** Returns an error's location in the file, such as " (line 12)", or an empty string if the stack does not show it. */
export function placeIn(error: unknown, file: string): string {
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  const name = RegExp.escape(file.replace(/^.*\//, ''));
  const line = new RegExp(`/${name}:(\\d+)`).exec(stack)?.[1];
  return line === undefined ? '' : ` (line ${line})`;
}
