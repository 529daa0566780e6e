import { Script } from 'node:vm';

/** Thrown when work exceeds its time limit. */
export class OutOfTime extends Error {
  constructor() {
    super('it takes too long');
    this.name = 'OutOfTime';
  }
}

/**
 * Holds the function to run under the time limit. It is exposed as a global because a `vm` script can access nothing
 * else, and a separate context takes 30 ms to create.
 */
const slot: { work: () => unknown } = { work: () => undefined };
let script: Script | undefined;

function compileScript(): Script {
  const name = 'quorate:time-limit';
  Object.defineProperty(globalThis, Symbol.for(name), { value: slot });
  return new Script(`globalThis[Symbol.for('${name}')].work()`);
}

/**
 * Runs synchronous work that may never end, such as a regular expression of a playbook, and throws `OutOfTime` after
 * `limitMs`. Only the JavaScript engine can interrupt such work, and Node offers this only for scripts: so a script
 * calls `work`.
 */
export function withinTime<T>(limitMs: number, work: () => T): T {
  script ??= compileScript();
  const outer = slot.work;
  slot.work = work;
  try {
    return script.runInThisContext({ timeout: limitMs });
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT')
      throw new OutOfTime();
    throw error;
  } finally {
    slot.work = outer;
  }
}
