import { join } from 'node:path';
import { journalOf } from '../../history/recorded-runs.ts';
import { isLocked, trustedStateDirectory } from '../../history/state.ts';
import { commandLine } from '../../io/command-line.ts';
import { exit, type Io } from '../../io/io.ts';
import { replaceFile } from '../../io/replace-file.ts';
import { readLastingJournal } from '../../runner/journal/read.ts';
import { htmlReport } from '../report/html.ts';
import { markdownReport } from '../report/markdown.ts';
import { reportOf } from '../report/report.ts';

interface ReportOptions {
  readonly output?: string;
  readonly format?: 'html' | 'markdown';
}

/** Matches the extensions of report formats that users may expect but quorate does not write. */
const DOCUMENT = /\.(?:pdf|docx?|odt|rtf|json)$/i;

/** Implements `quorate report RUN`. */
export async function reportCommand(io: Io, name: string, { output, format }: ReportOptions): Promise<number> {
  if (output !== undefined && format === undefined && DOCUMENT.test(output)) {
    const again = commandLine(io, ['report', name, '--output', output.replace(DOCUMENT, '.html')]);
    io.err.write(`quorate: a report is HTML or Markdown, and no program would open that as ${output}\n`);
    io.err.write(`  → type ${again}; a browser prints that page as PDF\n`);
    return exit.usage;
  }
  const state = trustedStateDirectory(io);
  const journal = await journalOf(io, state, name, undefined, readLastingJournal);
  if (!journal) return exit.invalid;
  const report = reportOf(journal, await isLocked(join(state, 'runs', journal.run)));
  const text = (format ?? usualFormat(output)) === 'html' ? await htmlReport(report) : markdownReport(report);
  if (output === undefined) {
    io.out.write(text);
    return exit.done;
  }
  const problem = await replaceFile(io, output, text);
  if (problem !== undefined) {
    io.err.write(`quorate: ${output} can't be written: ${problem}\n`);
    return exit.failed;
  }
  io.err.write(`the report of ${journal.run} is in ${output}\n`);
  return exit.done;
}

function usualFormat(output: string | undefined): ReportOptions['format'] {
  return output === undefined || output.endsWith('.md') ? 'markdown' : 'html';
}
