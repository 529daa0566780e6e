import { posix } from 'node:path';
import type { Span } from '../../core/source.ts';
import { entry, type ListNode, type Node } from '../syntax/document.ts';
import { FileLoader, type Files } from '../syntax/files.ts';
import { type ParsedTree, roleMetaIn, stepsIn, varsIn } from '../syntax/parsed-files.ts';
import { rootsBeside, rootsInside } from '../syntax/role.ts';
import type { StepSyntax } from '../syntax/tree.ts';
import type { Analysis } from './analysis.ts';
import { analyzeHandlers } from './analyze-handlers.ts';
import { type AnalysisResult, type ReadOptions, startAnalysis } from './analyze-playbook.ts';
import { analyzeSteps } from './analyze-steps.ts';
import { outermostContext } from './context.ts';
import { handlersOf, withImportedHandlers } from './handlers.ts';
import { collectRegisters, IncludeWalker, type Visitor } from './include-walker.ts';
import { type Awaitable, whenReady } from './modules/awaitable.ts';
import { Names } from './names/names.ts';

/** The kind of a file that is not a playbook, by its content and its place in a role. */
export type StandaloneKind = 'tasks' | 'handlers' | 'vars' | 'meta';

/**
 * Determines from a file's path whether it holds a role's handlers, vars or metadata. Returns undefined for other
 * files, including tasks files.
 */
export function rolePartAt(path: string, node: Node): Exclude<StandaloneKind, 'tasks'> | undefined {
  const [, part] = /(?:^|\/)(handlers|defaults|vars|meta)\/(?:main\/)?[^/]+\.ya?ml$/.exec(path) ?? [];
  if (part === 'handlers') return node.kind === 'list' && !hasPlays(node) ? 'handlers' : undefined;
  if (part === 'defaults' || part === 'vars') return node.kind === 'map' ? 'vars' : undefined;
  return part === 'meta' && node.kind === 'map' ? 'meta' : undefined;
}

/** True if the list contains plays, as in a playbook whose folder merely happens to be named `handlers`. */
const hasPlays = (node: ListNode): boolean => node.items.some(item => item.kind === 'map' && entry(item, 'hosts'));

/**
 * Returns the role or project folder whose `tasks/` or `handlers/` contains the file at any depth, or else the file's
 * own folder.
 */
function projectOf(path: string): string {
  const folder = posix.dirname(path);
  const match = /^(?:(.*)\/)?(?:tasks|handlers)(?:\/.*)?$/.exec(folder);
  return match ? (match[1] ?? '.') : folder;
}

/** Returns the folders to search for the roles that a file uses, starting beside the role that contains the file. */
function rootsAround(path: string, files: Files): readonly string[] {
  const project = projectOf(path);
  if (project === posix.dirname(path)) return rootsBeside(path, files);
  return rootsInside(project, rootsBeside(posix.join(project, 'any'), files));
}

/**
 * Analyzes a file without the playbooks that include it. Those playbooks may define any variable, and local files may
 * be located beside them.
 */
export function analyzeStandaloneFile(
  path: string,
  kind: StandaloneKind,
  options: ReadOptions,
): Awaitable<AnalysisResult<never>> {
  const { limited = work => work() } = options;
  const files = options.files ?? new FileLoader(options);
  const roots = rootsAround(path, files);
  const isOfSteps = kind === 'tasks' || kind === 'handlers';
  const steps = limited(() => (isOfSteps ? stepsIn(files, path) : undefined));
  const collect = (visitor: Visitor) =>
    new IncludeWalker(files, visitor).steps(steps?.tree ?? [], { path, playbook: path, roots, isStatic: false });
  const analyze = (analysis: Analysis): AnalysisResult<never> => {
    const registers = new Map<string, Span>();
    collect({ step: collectRegisters(registers) });
    const names = new Names(analysis, { registers, isOpen: true });
    // Pretend that the file was included from the folder above `tasks/`, so that `templates/` and `files/` are found
    // there.
    const entered = [...new Set([posix.join(projectOf(path), posix.basename(path)), path])];
    const handlers = handlersOf([], { isOpen: true });
    const context = outermostContext({ analysis, analyzeSteps, names, handlers, path: entered, roots });
    const treeOf = <T>(file: ParsedTree<T> | undefined): T | undefined => {
      analysis.report(...(file?.diagnostics ?? []));
      return file?.tree;
    };
    const { order } = analysis;
    if (isOfSteps) {
      const tree: readonly StepSyntax[] = treeOf(steps) ?? [];
      if (kind === 'tasks') analyzeSteps(context, tree, 't');
      else analyzeHandlers(context, withImportedHandlers(files, tree, path), 'h');
      order.finish(undefined);
    } else if (kind === 'vars')
      for (const template of treeOf(varsIn(files, path))?.values() ?? []) names.check(template);
    else treeOf(roleMetaIn(files, path));
    return { diagnostics: analysis.diagnostics, sequences: () => order.sequences, unfollowed: analysis.unfollowed };
  };
  return whenReady(startAnalysis(path, files, collect, options), analysis => limited(() => analyze(analysis)));
}
