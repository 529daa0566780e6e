import { Failure } from '../../core/failure.ts';
import type { Handler, Include } from '../../core/plan.ts';
import { literalText } from '../../core/template.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import type { Located } from '../syntax/document.ts';
import { withoutPrefix } from '../syntax/prefix.ts';
import type { MetaSyntax, StepSyntax } from '../syntax/tree.ts';
import { literalTemplate } from '../templates/template.ts';
import type { Analysis } from './analysis.ts';
import { analyzeSteps, analyzeTasksInclude } from './analyze-steps.ts';
import { analyzeTask } from './analyze-task.ts';
import type { Context } from './context.ts';

/**
 * Analyzes handlers. This happens after the play's tasks, because handlers can use the results that the tasks register.
 */
export function analyzeHandlers(context: Context, steps: readonly StepSyntax[], prefix: string): readonly Handler[] {
  const { analysis, names, handlers } = context;
  const earlier = new Map<string, Located<string>>();
  return steps.flatMap((step, i): readonly Handler[] | Handler => {
    if (step.kind === 'block' || step.kind === 'role' || step.kind === 'procedure') {
      reportNoTask(analysis, step);
      return [];
    }
    // An import needs no name, since each of its tasks is a handler.
    if (!('mode' in step && step.mode === 'import')) checkName(analysis, step, earlier);
    const id = `${prefix}${i}`;
    const inside = { ...context, handlers: handlers.below(id) };
    return names.results.withoutDoubts(() => {
      if (step.kind === 'meta') return analyzeMetaHandler(inside, step, id);
      return step.kind === 'task'
        ? (analyzeTask(inside, step, id, 'handler') ?? [])
        : analyzeTasksInclude(inside, step, id);
    });
  });
}

/** Analyzes a `meta` task that is used as a handler. As in Ansible, `flush_handlers` fails if it is notified. */
function analyzeMetaHandler(context: Context, step: MetaSyntax, id: string): Include {
  const { span } = step.action;
  const steps = analyzeSteps(context, [step], `${id}.m`);
  const base = {
    id,
    span: step.map.span,
    when: [],
    vars: new Map(),
    tags: [],
    file: 'meta',
    ...withoutUndefined({ name: step.values.name }),
  };
  if (!steps.some(({ kind }) => kind === 'flush')) return { kind: 'include', mode: 'include', ...base, body: steps };
  const message = '`flush_handlers` cannot be used as a handler: it fails if it is notified';
  context.analysis.warning('invalid-value', span, message, { hint: 'remove it' });
  const read = (): never => {
    throw new Failure('invalid-value', message, { span });
  };
  return { kind: 'include', mode: 'include', ...base, body: [], late: { name: literalTemplate('', span), read } };
}

/** Reports a handler that is a block, role or procedure. Ansible rejects roles as handlers too. */
function reportNoTask(analysis: Analysis, step: StepSyntax): void {
  const action = step.map.entries.find(({ key }) =>
    /^(block|include_procedure|(include|import)_role)$/.test(withoutPrefix(key)),
  );
  analysis.error(
    'invalid-value',
    action?.keySpan ?? step.map.span,
    'a handler must be a task, or include a file of tasks',
    {
      hint: 'make each task a handler, with a common topic in `listen`',
      variant: 'structure',
      doubt: step.kind === 'block' ? 'unsupported' : undefined,
    },
  );
}

/**
 * Warns about handlers that never run: one that cannot be notified, or one with the same name as an earlier handler.
 */
function checkName(analysis: Analysis, { map, values }: StepSyntax, earlier: Map<string, Located<string>>): void {
  const span = values.name?.span ?? map.span;
  if (!values.name) {
    if ('listen' in values && values.listen) return;
    analysis.warning('missing-parameter', span, 'a handler without `name` or `listen` never runs', {
      hint: 'tasks name it in their `notify`',
    });
    return;
  }
  const name = literalText(values.name);
  if (name === undefined) return;
  const first = earlier.get(name);
  if (!first) {
    earlier.set(name, { value: name, span });
    return;
  }
  analysis.warning('invalid-value', span, `two handlers are called \`${name}\`: only the first one runs`, {
    hint: 'give each a name of its own, and both the same topic in `listen`',
    related: [{ span: first.span, message: 'the first one' }],
  });
}
