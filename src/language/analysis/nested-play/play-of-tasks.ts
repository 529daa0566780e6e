import { startOf } from '../../syntax/document.ts';
import type { ParsedTree } from '../../syntax/parsed-files.ts';
import type { PlaySyntax, StepSyntax } from '../../syntax/tree.ts';
import { literalTemplate } from '../../templates/template.ts';

/** Wraps a file of tasks in a play, for `play_on`. The run decides on the host of that play. */
export function playOfTasks({ source, node, tree = [] }: ParsedTree<readonly StepSyntax[]>, noLog = false): PlaySyntax {
  const span = startOf(source);
  return {
    kind: 'play',
    map: { kind: 'map', span, entries: [] },
    values: { hosts: literalTemplate('all', span), ...(noLog && { no_log: { value: true, span } }) },
    sections: node ? [{ kind: 'steps', keyword: 'tasks', node, steps: tree }] : [],
    handlers: [],
  };
}
