import { posix } from 'node:path';
import type { Scope } from '../../core/template.ts';
import { OMIT, type Value } from '../../core/value.ts';
import { OperandError } from '../runtime/operand-error.ts';
import { backtrackingRisk, readPattern } from '../runtime/pattern.ts';
import type { Files } from '../syntax/files.ts';
import type { Findings } from '../syntax/findings.ts';
import type { TypedTemplate } from '../templates/template.ts';

/** The criteria by which `include_vars` selects files from a folder. */
export interface FileChoice {
  readonly extensions: readonly string[];
  readonly ignored: readonly string[];
  readonly matching: RegExp | undefined;
  /** The maximum folder depth, or 0 for no limit. */
  readonly depth: number;
}

/** A generous depth limit that stops symlink cycles. */
const DEEPEST = 20;

/** The parameters of `include_vars` that select files from a folder. */
export const FILE_SELECTION_PARAMS: readonly string[] = ['extensions', 'ignore_files', 'files_matching', 'depth'];

export function choiceOfFiles(findings: Findings, parts: ReadonlyMap<string, TypedTemplate>, scope: Scope): FileChoice {
  const given = (name: string): Value | undefined => {
    const value = parts.get(name)?.render(scope);
    return value === OMIT ? undefined : value;
  };
  const textsOf = (name: string) => [given(name) ?? []].flat().map(String);
  const [extensions, pattern] = [textsOf('extensions'), given('files_matching')];
  return {
    extensions: extensions.length > 0 ? extensions : ['yaml', 'yml', 'json'],
    ignored: textsOf('ignore_files'),
    matching: typeof pattern === 'string' ? patternOf(findings, pattern, parts.get('files_matching')) : undefined,
    depth: Number(given('depth') ?? 0),
  };
}

function patternOf(findings: Findings, pattern: string, template: TypedTemplate | undefined): RegExp | undefined {
  try {
    const risk = backtrackingRisk(pattern);
    if (risk) throw risk;
    return readPattern(pattern).regExp;
  } catch (error) {
    if (!(error instanceof OperandError) || !template) throw error;
    findings.error('invalid-value', template.span, error.message);
    return undefined;
  }
}

/**
 * Returns the paths of the selected files in alphabetical order, with a folder's own files before those of its
 * subfolders.
 */
export function filesInFolder(files: Files, folder: string, choice: FileChoice, level = 1): readonly string[] {
  const names = files.namesIn?.(folder) ?? [];
  const isFolder = (name: string) => (files.namesIn?.(posix.join(folder, name)) ?? []).length > 0;
  const isFile = (name: string) => choice.extensions.includes(posix.extname(name).slice(1)) && !isFolder(name);
  const isChosen = (name: string) =>
    isFile(name) && !choice.ignored.includes(name) && (choice.matching?.test(name) ?? true);
  const mayGoOn = level < (choice.depth || DEEPEST);
  return [
    ...names.filter(isChosen).map(name => posix.join(folder, name)),
    ...(mayGoOn ? names.filter(name => !isFile(name)) : []).flatMap(name =>
      filesInFolder(files, posix.join(folder, name), choice, level + 1),
    ),
  ];
}
