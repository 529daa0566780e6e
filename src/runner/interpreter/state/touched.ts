// Finds the paths or the unit on which a task works, if its module and its parameters show that it affects nothing else.

import type { Touched } from '../../../core/events/touched.ts';
import { normalizePath } from '../../../host/shell-analysis/data-directory.ts';
import type { Attempt } from '../parts.ts';

/** The modules that work on nothing but the path in this parameter. */
const PATH_PARAMETERS: ReadonlyMap<string, string> = new Map([
  ['copy', 'dest'],
  ['template', 'dest'],
  ['file', 'path'],
  ['stat', 'path'],
  ['read_file', 'path'],
  ['slurp', 'src'],
]);

const UNIT_MODULES: ReadonlySet<string> = new Set(['service', 'systemd', 'systemd_service']);

/** Matches an absolute path that nothing expands, outside the kernel's file systems. */
const PLAIN_PATH = /^\/(?!(?:proc|sys|dev)\/)[^$*?[`]*$/;

/** Matches the name of one service or timer. A pattern, a target or a mount stands for more than itself. */
const PLAIN_UNIT = /^([\w@-]+)(?:\.(?:service|timer|socket))?$/;

export function knownPaths({ task: { module }, params }: Attempt): Touched {
  const parameter = module.file === undefined ? PATH_PARAMETERS.get(module.name) : undefined;
  let paths = module.kind === 'converge' ? module.writes?.(params) : undefined;
  if (parameter !== undefined) paths = [String(params[parameter])];
  if (module.kind === 'act' && module.changes?.(params) === 'no') {
    const [[program, ...operands] = [], ...others] = module.commands?.(params) ?? [];
    if (program === 'cat' && operands.length > 0 && others.length === 0) paths = operands;
  }
  return paths?.every(path => PLAIN_PATH.test(path)) ? paths.map(normalizePath) : undefined;
}

/** Returns what a change sets up, and so what another change could reverse. A timer or a socket counts as its service. */
export function touchedBy(attempt: Attempt): Touched {
  const { task, params } = attempt;
  if (task.module.file === undefined && UNIT_MODULES.has(task.module.name))
    return typeof params.name === 'string' ? PLAIN_UNIT.exec(params.name)?.slice(1) : undefined;
  const paths = knownPaths(attempt);
  // A module that writes no file, such as one that changes an overlay, changes something else.
  return paths?.length === 0 ? undefined : paths;
}
