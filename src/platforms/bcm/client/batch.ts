// Sends the queries that a task makes at the same moment to one cmsh process, because starting cmsh costs far more than
// a query. If anything in such a batch fails, each query gets its own process, so that no error is misattributed.

import type { Probe } from '../../../core/host.ts';
import { isTimeout, readWithRetry } from '../../../host/timeouts.ts';
import { type CmshOutput, cleanLines, problemIn } from '../output.ts';
import { cmshRead } from '../read-cmsh.ts';
import { scriptText } from '../script.ts';
import { versionQuery } from '../version.ts';

/** Commands that only read, beginning at cmsh's top level. */
export type Query = readonly string[];

/** These commands need no object and always print the same lines, so their output separates the answers. */
const SEPARATOR = [...versionQuery.commands, 'home'];

const joinQueries = (queries: readonly Query[]): Query =>
  SEPARATOR.concat(queries.flatMap(query => [...query, 'home', ...SEPARATOR]));

/** Returns the scripts of the queries in a batch, or undefined for any other script. */
export function scriptsInBatch(script: string): readonly string[] | undefined {
  if (!script.startsWith(scriptText(SEPARATOR))) return undefined;
  return `home\n${script}`.split(scriptText(['home', ...SEPARATOR])).slice(1, -1);
}

/** Splits the output of a batch into `count` answers. Returns undefined if it has an error, or is ambiguous. */
export function splitOutput(out: CmshOutput, count: number): readonly CmshOutput[] | undefined {
  const lines = cleanLines(out.stdout).map(line => `${line}\n`);
  // The output begins and ends with the separator, whose lines differ between releases.
  const separator = lines.slice(lines.lastIndexOf(lines[0] ?? '')).join('');
  const parts = lines.join('').split(separator);
  if (problemIn(out) || parts.length !== count + 2 || parts[0] !== '') return undefined;
  return parts.slice(1, -1).map(stdout => ({ code: 0, stdout, stderr: '' }));
}

interface Batch {
  readonly queries: Query[];
  readonly outputs: Promise<readonly CmshOutput[]>;
}

/** Runs the queries of a run for one installation of cmsh. */
export class Batches {
  readonly #path: string;
  /** The batches that still accept queries. Tasks share none, because each can be cancelled by itself. */
  readonly #open = new Map<AbortSignal, Batch>();
  /** The queries that failed last time, and would spoil a batch. */
  readonly #failing = new Set<string>();
  #isSupported = true;

  constructor(path: string) {
    this.#path = path;
  }

  suitsBatch(query: Query): boolean {
    return this.#isSupported && !this.#failing.has(scriptText(query));
  }

  async run(probe: Probe, query: Query): Promise<CmshOutput> {
    // A simulation keeps the output of each command for all of its passes, which would form different batches.
    if (probe.keepsAnswers || !this.suitsBatch(query)) return await this.#runAlone(probe, query);
    const { queries, outputs } = this.#open.get(probe.signal) ?? this.#begin(probe);
    const index = queries.push(query) - 1;
    return (await outputs)[index] ?? (await this.#runAlone(probe, query));
  }

  #begin(probe: Probe): Batch {
    const queries: Query[] = [];
    const closed = probe.clock.sleep(0, probe.signal).finally(() => this.#open.delete(probe.signal));
    const batch = { queries, outputs: closed.then(() => (queries.length > 1 ? this.#runAll(probe, queries) : [])) };
    this.#open.set(probe.signal, batch);
    return batch;
  }

  async #runAll(probe: Probe, queries: readonly Query[]): Promise<readonly CmshOutput[]> {
    // cmsh also takes time for each line, so a batch can exceed a limit that each of its queries would meet.
    const reading = probe.read(cmshRead(this.#path, joinQueries(queries)));
    const out = await reading.catch(error => (isTimeout(error) ? undefined : Promise.reject(error)));
    const answers = out && splitOutput(out, queries.length);
    if (answers) return answers;
    const outputs = await Promise.all(queries.map(query => this.#runAlone(probe, query)));
    if (!outputs.some(problemIn)) this.#isSupported = false;
    return outputs;
  }

  async #runAlone(probe: Probe, query: Query): Promise<CmshOutput> {
    const out = await readWithRetry(probe, cmshRead(this.#path, query));
    if (problemIn(out)) this.#failing.add(scriptText(query));
    else this.#failing.delete(scriptText(query));
    return out;
  }
}
