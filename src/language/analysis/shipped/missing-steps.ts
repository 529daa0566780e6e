import { posix } from 'node:path';
import { shellCommand } from '../../../core/manual-steps.ts';
import type { Span } from '../../../core/source.ts';
import { includedTasksPaths } from '../../syntax/files.ts';
import type { Analysis } from '../analysis.ts';

const STEP_FOLDERS = ['steps', 'platforms'];

/**
 * Reports, once, that a shipped playbook was copied without its steps. `name` is the file that an include names.
 * Returns false if that file exists, or if quorate ships no such step.
 */
export function reportMissingSteps(analysis: Analysis, name: string, playbook: string, span: Span): boolean {
  // A step that is linted by itself has no playbook beside which the others could be looked for.
  if (
    posix
      .dirname(playbook)
      .split('/')
      .slice(-2)
      .some(folder => STEP_FOLDERS.includes(folder))
  )
    return false;
  const { files } = analysis;
  const { shipped } = files;
  if (shipped === undefined) return false;
  const [anyPlatform = ''] = files.namesIn?.(posix.join(shipped, 'platforms')) ?? [];
  const written = name.replace(/\{\{ ?site\.steps ?\}\}/, anyPlatform);
  const step = written.replace(/^(?:\.\.\/)+/, '');
  const isShipped = STEP_FOLDERS.some(folder => step.startsWith(`${folder}/`)) && files.get(posix.join(shipped, step));
  if (!isShipped || includedTasksPaths(span.source.name, playbook, written).some(path => files.get(path))) return false;
  analysis.lacksNames = true;
  if (!analysis.isFirst('missing steps')) return true;
  const folders = STEP_FOLDERS.map(folder => posix.join(shipped, folder));
  const copy = shellCommand(['cp', '-rn', ...folders, posix.dirname(playbook)]);
  analysis.error('file-not-found', span, `this copy of a shipped playbook lacks its steps, such as ${step}`, {
    hint: `to add steps of your own, call the shipped playbook with \`include_procedure\`; to change its steps, copy them too: ${copy}`,
  });
  return true;
}
