// A lookup that runs a command or makes a request may differ at each use, as a timestamp does, so a resume does not
// repeat it for the completed tasks. But it may also fetch a password, which all tasks must share. So each task records
// a digest of the output, and a remaining task that makes the same request compares its own with that.

import { Failure } from '../../../../core/failure.ts';
import type { Machine } from '../../../../core/template.ts';
import type { Value } from '../../../../core/value.ts';
import { saltedDigest } from '../../../journal/salted-digest.ts';
import { jsonOf, textOf } from '../../variables/values.ts';
import { conditionsOf, type Execution } from '../execution.ts';
import { isCompared, lookupsIn } from './edited-task.ts';

/** Watches the lookups of one execution until its parameters are computed. Those of `until` are expected to change. */
export class LookupReads {
  readonly #execution: Execution;
  readonly #digests = new Map<string, string>();
  #isClosed = false;

  constructor(execution: Execution) {
    this.#execution = execution;
  }

  get digests(): Readonly<Record<string, string>> | undefined {
    return this.#digests.size === 0 ? undefined : Object.fromEntries(this.#digests);
  }

  /** Returns the functions that take the place of the machine's own. */
  watch(machine: Machine): Partial<Machine> {
    return {
      run: (command, folder) => this.#read([command, folder ?? ''], () => machine.run(command, folder)),
      fetch: (url, headers) => this.#read([url, headers], () => machine.fetch(url, headers)),
      plugin: call => {
        const request = [call.name, call.positional, Object.fromEntries(call.named)];
        return call.kind === 'lookup' ? this.#read(request, () => machine.plugin(call)) : machine.plugin(call);
      },
    };
  }

  /** Ends the watch. Throws Failure `outcome-unknown` if a completed task has got another value. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const execution = this.#execution;
    const { task, where, pass } = execution;
    const completed = [...this.#digests].flatMap(([request, output]) =>
      pass.resume.recordedLookups.tasksWithOtherOutput(request, output, where),
    );
    if (completed.length === 0 || !isCompared(execution)) return;
    const lookups = lookupsIn(execution, [task.args, ...(task.environment ?? []), ...conditionsOf(execution)]);
    const change = { where, completed, lookups };
    if (pass.kind.name === 'lost-values') pass.kind.changedLookups?.push(change);
    else throw pass.resume.questionOnLookups([change]);
  }

  #read<Output extends Value>(request: Value, read: () => Output): Output {
    const { deps, kind, resume } = this.#execution.pass;
    if (this.#isClosed) return read();
    const key = saltedDigest(JSON.stringify(jsonOf(request)), deps.run);
    // A command may have an effect, so the search for changed lookups runs only those that it can compare.
    const isSearch = kind.name === 'lost-values' && kind.changedLookups !== undefined;
    if (isSearch && !resume.recordedLookups.has(key))
      throw new Failure('evaluation-failed', 'the lookup is left to the run');
    const output = read();
    this.#digests.set(key, saltedDigest(textOf(output), deps.run));
    return output;
  }
}
