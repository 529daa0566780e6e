import { join } from 'node:path';
import { execaSync } from 'execa';
import { variables } from './variables.ts';

/** Debian's Python, for which python3-jinja2 is packaged. Another Python may come first on the PATH. */
const python = '/usr/bin/python3';

/** True if that Python has Jinja. */
export function hasJinja(): boolean {
  return !execaSync(python, ['-c', 'import jinja2'], { reject: false }).failed;
}

/** An expression, or a template with its settings of white space. */
export interface JinjaCase {
  readonly kind: 'expression' | 'template';
  readonly text: string;
  readonly trim: boolean;
  readonly lstrip: boolean;
}

export type Outcome = { readonly value: unknown } | { readonly error: string };

/** Evaluates all cases with Jinja in one process. */
export function inJinja(cases: readonly JinjaCase[]): readonly Outcome[] {
  const { stdout } = execaSync(python, [join(import.meta.dirname, 'jinja.py')], {
    input: JSON.stringify({ variables, cases }),
    maxBuffer: 2 ** 28,
  });
  return JSON.parse(stdout);
}
