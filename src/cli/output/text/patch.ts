import { createPatch } from 'diff';
import type { Change } from '../../../core/module.ts';
import { visible } from './format.ts';

/** The maximum number of lines shown of a diff. */
const MAX_LINES = 200;
const CONTEXT = 3;
/** The time limit for comparing two texts, in ms. */
const PATIENCE_MS = 1000;

/**
 * Renders the difference between the texts of a change like `diff -u`, without the file names; empty if the change has
 * no texts.
 */
export function patchLines({ texts }: Change): readonly string[] {
  if (!texts || texts.before === texts.after) return [];
  const { before, after } = texts;
  const patch = createPatch('', before, after, '', '', { context: CONTEXT, timeout: PATIENCE_MS });
  if (patch === undefined)
    return [`@@ too different to show: ${linesIn(before)} lines before, ${linesIn(after)} after @@`];
  const lines = patch.slice(patch.indexOf('@@')).trimEnd().split('\n').map(visible);
  const left = lines.length - MAX_LINES;
  return left > 0 ? [...lines.slice(0, MAX_LINES), `@@ ${left} more lines @@`] : lines;
}

const linesIn = (text: string): number => text.split('\n').length;
