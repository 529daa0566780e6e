import { isScalar, parseAllDocuments } from 'yaml';
import { type Diagnostic, hasErrors } from '../../../src/core/diagnostic.ts';
import { positionOf } from '../../../src/core/source.ts';
import { renderDiagnostics } from '../../../src/io/render-diagnostics.ts';
import type { Input } from './input.ts';

/** Returns the findings for an input. */
export type Lint = (input: Input) => Promise<readonly Diagnostic[]>;

/** The time limit for linting an input or rendering its findings. */
export const LONGEST_MS = 10_000;

/** Describes what lint did wrong with an input, if anything. */
export async function judge(lint: Lint, input: Input, now: () => number): Promise<readonly string[]> {
  try {
    const { found, shown, tookMs } = await timed(lint, input, now);
    const again = await lint(input);
    return [
      ...(tookMs > LONGEST_MS ? [`it took ${Math.round(tookMs)} ms`] : []),
      ...(shown.includes('\x1b[2J') ? ['it controls the terminal'] : []),
      ...(written(found) === written(again) ? [] : ['it found something else when asked again']),
      ...found.flatMap(one => faultsOf(one, input)),
      ...(input.isBroken && !hasErrors(found) ? ['there is no error'] : []),
      ...brokenIn(input).flatMap(file =>
        found.some(one => reports(one, file)) ? [] : [`${file.path}: ${file.why}, and there is no error`],
      ),
    ];
  } catch (error) {
    return [`it threw ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`];
  }
}

/** A slow result may be due to a busy machine, so the best of several attempts counts. */
async function timed(lint: Lint, input: Input, now: () => number, tries = 4) {
  const begunMs = now();
  const found = await lint(input);
  const shown = renderDiagnostics(found, { colour: true });
  const tookMs = now() - begunMs;
  if (tookMs <= LONGEST_MS || tries === 1) return { found, shown, tookMs };
  return timed(lint, input, now, tries - 1);
}

function written(found: readonly Diagnostic[]): string {
  return JSON.stringify(
    found.map(({ span, related, fix, ...rest }) => [
      rest,
      fix?.replacement,
      span?.source.name,
      span?.start,
      span?.end,
      related?.length,
    ]),
  );
}

function faultsOf(finding: Diagnostic, { files }: Input): readonly string[] {
  const { code, message, hint, span, related = [] } = finding;
  const what = `${code} "${message}"`;
  const faults = code === 'defect' ? [`${what} is a defect`] : [];
  const given = Object.values(files).join('\n');
  for (const word of ['undefined', '[object Object]', 'NaN', 'Infinity']) {
    const bare = [message, hint ?? ''].some(text => text.includes(word));
    if (bare && !given.includes(word)) faults.push(`${what} says ${word}`);
  }
  if (message.trim() === '' || hint?.trim() === '') faults.push(`${what} says nothing`);
  if (message.length > 2000 || (hint?.length ?? 0) > 2000) faults.push(`${code} says far too much`);
  for (const place of [span, ...related.map(one => one.span)]) {
    if (!place) continue;
    const { source, start, end } = place;
    const isInside =
      Number.isInteger(start) && Number.isInteger(end) && 0 <= start && start <= end && end <= source.text.length;
    const { line, column } = positionOf(source, start);
    if (!isInside || !(line >= 1 && column >= 1))
      faults.push(`${what} stands at ${start}–${end} of ${source.text.length} characters`);
  }
  if (!span && code !== 'file-not-found') faults.push(`${what} has no place`);
  return faults;
}

/** Ansible accepts lines between brackets that are not indented, provided that the brackets are closed. */
function hasLooseBrackets(text: string, error = ''): boolean {
  return error.includes('sufficiently indented') && text.split(/[[{]/).length === text.split(/[\]}]/).length;
}

/** Ansible also accepts lines in a quoted text that are not indented, provided that the quotes are closed. */
function hasLooseQuotes(text: string, error = ''): boolean {
  const [, quote] = /^Missing closing (['"])quote/.exec(error) ?? [];
  return quote !== undefined && text.split(quote).length % 2 === 1;
}

interface BrokenFile {
  readonly path: string;
  readonly why: string;
  /** The warning that is the right finding if Ansible runs the playbook nevertheless. */
  readonly warning?: RegExp;
}

function reports({ severity, message, span }: Diagnostic, { path, warning }: BrokenFile): boolean {
  return span?.source.name === path && (severity === 'error' || warning?.test(message) === true);
}

/** The files that lint must report, according to the YAML library alone. */
function brokenIn({ files, paths }: Input): readonly BrokenFile[] {
  return paths.flatMap((path): readonly BrokenFile[] => {
    const text = files[path] ?? '';
    if (!/\.ya?ml$/.test(path) || text.trim() === '' || text.length > 100_000) return [];
    if (text.startsWith('$ANSIBLE_VAULT;')) return [];
    const options = { version: '1.2', merge: true, uniqueKeys: false, logLevel: 'silent' } as const;
    const documents = [...parseAllDocuments(text, options)];
    const error = documents[0]?.errors[0]?.message;
    if (hasLooseBrackets(text, error) || hasLooseQuotes(text, error)) return [];
    if (documents.some(({ errors }) => errors.length > 0)) return [{ path, why: 'it is not YAML' }];
    if (documents.length > 1) return [{ path, why: 'it has several documents' }];
    const content = documents[0]?.contents;
    if (!isScalar(content) || content.value === null) return [];
    const file = { path, why: 'it is a single value' };
    return [/\/meta\/argument_specs\.ya?ml$/.test(path) ? { ...file, warning: /it has no effect/ } : file];
  });
}
