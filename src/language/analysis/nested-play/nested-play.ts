import { posix } from 'node:path';
import type { Block } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import type { ParsedTree } from '../../syntax/parsed-files.ts';
import type { StepSyntax } from '../../syntax/tree.ts';
import { literalTemplate } from '../../templates/template.ts';
import type { Context } from '../context.ts';
import { playOfTasks } from './play-of-tasks.ts';

/** Returns the step that runs a file of tasks as a play on `host`. `id` is that of the include with `play_on`. */
export function nestedPlay(
  { analysis, analyzeNested, inherited }: Context,
  file: ParsedTree<readonly StepSyntax[]>,
  host: Template,
  id: string,
): readonly Block[] {
  const play = analyzeNested?.(analysis, playOfTasks(file, inherited.noLog), `${id}.p`);
  if (!play) return [];
  const { span, tasks, handlers, roleVars } = play;
  const folder = posix.dirname(analysis.machine?.look(file.path)?.realPath ?? file.path);
  const roleDefaults = new Map([['playbook_dir', literalTemplate(folder, span)], ...play.roleDefaults]);
  const step = {
    id: play.id,
    span,
    when: [],
    vars: new Map(),
    tags: [],
    body: tasks,
    rescue: [],
    always: [],
    undo: [],
  };
  return [{ kind: 'block', ...step, play: { host, handlers, roleVars, roleDefaults } }];
}
