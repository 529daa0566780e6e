import { Cancelled, Failure } from '../../core/failure.ts';
import type { Progress } from '../../core/host.ts';
import { readContents } from '../../etcd/model/contents/contents.ts';
import { differencesOf, readKeyDigests } from '../../etcd/model/contents/differences.ts';
import { keyOfText } from '../../etcd/model/contents/key-names.ts';
import { exit, type Io, printJson, wantsColour } from '../../io/io.ts';
import { printFailure } from '../../io/print-diagnostics.ts';
import { withLogin } from '../../project/read-conventions.ts';
import { adviceFor } from '../../snapshots/inspect/advice.ts';
import { NoSite, type SourceOptions, Sources } from '../../snapshots/inspect/sources.ts';
import { withUnlockedKey } from '../../snapshots/unlock-key.ts';
import { painter } from '../output/text/paint.ts';
import { ProgressLine } from '../progress-line.ts';
import { type Comparison, type Inspection, renderComparison, renderInspection } from '../snapshots/render-contents.ts';

export interface InspectOptions extends SourceOptions {
  readonly prefix: string;
  readonly top: number;
  readonly json?: true;
}

/** Implements `quorate inspect`. Returns 4 if a snapshot is missing or damaged, and 5 if a host cannot be reached. */
export async function inspectCommand(
  given: Io,
  snapshot: string,
  later: string | undefined,
  options: InspectOptions,
): Promise<number> {
  const io = await withLogin(withUnlockedKey(given, options.offsiteKey), options);
  if (!io) return exit.invalid;
  const { stop } = io.catchInterrupts();
  const line = new ProgressLine(io);
  const progress = (now: Progress): void => {
    // A file on this machine is read without any command that the interruption could end.
    if (stop.aborted) throw new Cancelled('interrupted');
    line.show(now);
  };
  const sources = new Sources(io, options, { stop, progress });
  try {
    const reading =
      later === undefined ? inspect(sources, snapshot, options) : compare(sources, snapshot, later, options);
    const result = await reading.finally(() => line.clear());
    const paint = painter(wantsColour(io.out, io.env));
    if (options.json) printJson(io, result);
    else
      io.out.write('advice' in result ? renderInspection(result, paint) : renderComparison(result, options.top, paint));
    return exit.done;
  } catch (error) {
    if (error instanceof Cancelled) return exit.interrupted;
    if (error instanceof NoSite) return exit.invalid;
    if (!(error instanceof Failure)) throw error;
    printFailure(io, error);
    if (error.code === 'no-hosts') return exit.invalid;
    return error.code === 'unreachable' ? exit.unreachable : exit.failed;
  }
}

function inspect(sources: Sources, snapshot: string, { prefix, top }: InspectOptions): Promise<Inspection> {
  return sources.read(snapshot, async (file, origin) => {
    const contents = await readContents(file, { prefix: keyOfText(prefix), top });
    return { ...origin, ...contents, advice: adviceFor(contents, sources.caller) };
  });
}

async function compare(
  sources: Sources,
  first: string,
  second: string,
  { prefix }: InspectOptions,
): Promise<Comparison> {
  const read = (snapshot: string) =>
    sources.read(snapshot, async (file, origin) => ({ ...origin, ...(await readKeyDigests(file, keyOfText(prefix))) }));
  const { table: oldKeys, ...before } = await read(first);
  const { table: newKeys, ...after } = await read(second);
  return { before, after, ...differencesOf(oldKeys, newKeys) };
}
