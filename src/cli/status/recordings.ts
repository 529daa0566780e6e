// Writes and reads the files of `quorate status --record` and `--from`.

import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { Failure } from '../../core/failure.ts';
import { anonymizeRecording } from '../../diagnosis/recording/anonymize.ts';
import { whyUnsafe } from '../../diagnosis/recording/forgery.ts';
import {
  LARGEST_RECORDING_BYTES,
  parseRecording,
  type Recording,
  recordingText,
} from '../../diagnosis/recording/recording.ts';
import { type StatusReport, statusReport } from '../../diagnosis/report.ts';
import type { ValueOrReason } from '../../etcd/model/value-or-reason.ts';
import type { Io } from '../../io/io.ts';
import { packageVersion } from '../../io/package.ts';
import { renderStatus } from './status-report.ts';

export interface Replay {
  readonly recording: Recording;
  readonly report: StatusReport;
}

/** Writes a recording that only its owner may read. With `hosts`, their names and all addresses are replaced. */
export async function writeRecording(
  io: Io,
  file: string,
  { recording, report }: Replay,
  hosts: readonly string[] | undefined,
): Promise<void> {
  const text = recordingText(recording, report, await packageVersion(io));
  try {
    await writeFile(resolve(io.cwd, file), hosts ? anonymizeRecording(text, hosts) : text, { mode: 0o600 });
  } catch (error) {
    throw new Failure('journal-failed', `the recording was not written to ${file}: ${reasonOf(error)}`, {
      note: 'give --record a file in a folder that exists, and in which you may write',
    });
  }
}

/** Diagnoses a recording, or returns why that is not possible. */
export async function replay(io: Io, file: string): Promise<ValueOrReason<Replay>> {
  const text = await readLimited(resolve(io.cwd, file));
  return 'why' in text ? text : replayText(text.value);
}

export function replayText(text: string): ValueOrReason<Replay> {
  try {
    const parsed = parseRecording(text);
    if ('why' in parsed) return parsed;
    const why = whyUnsafe(text);
    if (why !== undefined) return { why };
    const { situation, site, atMs } = parsed.value;
    const report = statusReport(situation, site, atMs);
    // A value of the wrong type may show only when the report is printed.
    renderStatus(report, undefined, true);
    return { value: { recording: parsed.value, report } };
  } catch (error) {
    if (error instanceof TypeError || error instanceof RangeError) return { why: 'one of its facts is damaged' };
    throw error;
  }
}

/** Reads no more than the limit, because the size of a pipe is not known in advance. */
async function readLimited(path: string): Promise<ValueOrReason<string>> {
  try {
    const bytes = await buffer(createReadStream(path, { end: LARGEST_RECORDING_BYTES }));
    if (bytes.length > LARGEST_RECORDING_BYTES)
      return { why: `it is larger than ${LARGEST_RECORDING_BYTES >> 20} MiB` };
    return { value: new TextDecoder().decode(bytes) };
  } catch (error) {
    return { why: reasonOf(error) };
  }
}

const reasonOf = (error: unknown): string =>
  error instanceof Error ? (/^[A-Z]+: ([^,]+)/.exec(error.message)?.[1] ?? error.message) : String(error);
