import { isLoginVariable } from '../../../core/ansible/connection-vars.ts';
import type { Module } from '../../../core/module.ts';
import { CURRENT_FACTS, type Task } from '../../../core/plan.ts';
import { computedTemplate, type Scope } from '../../../core/template.ts';
import { literalTemplate, mapTemplate } from '../../templates/template.ts';
import type { CheckedPlay } from '../checked-play.ts';

/** When facts are gathered: in every play, once per host, or only if a play asks for them. */
export type GatheringPolicy = 'implicit' | 'smart' | 'explicit';

/** Prepends a task to the play that gathers facts, unless the host's facts are up to date. */
export function withFactsTask(play: CheckedPlay, module: Module, gathering: GatheringPolicy): CheckedPlay {
  const { span, factPath } = play;
  // Drop `run_once`, because each host gathers its own facts, as in Ansible.
  const { runOnce: _, ...inherited } = play.inherited;
  // The fact `ansible_env` depends on the play's `environment`.
  const hasEnvironment = inherited.environment !== undefined;
  // With its own login variables, the play may connect to a different machine than the one the facts came from.
  const hasOwnLogin = [...play.vars.keys()].some(isLoginVariable);
  const isNeeded = (scope: Scope) =>
    gathering === 'smart'
      ? scope.get('ansible_hostname') === undefined
      : hasEnvironment || hasOwnLogin || factPath !== undefined || scope.get(CURRENT_FACTS) !== true;
  // This text is shown as the reason when the task is skipped.
  const condition = 'facts are missing or outdated';
  const source = { ...span.source, text: span.source.text.slice(0, span.start) + condition };
  const conditionSpan = { source, start: span.start, end: span.start + condition.length };
  const gather: Task = {
    ...inherited,
    kind: 'task',
    id: `${play.id}.g`,
    span,
    name: literalTemplate('Gathering Facts', span),
    when: [computedTemplate(conditionSpan, isNeeded)],
    vars: new Map(),
    tags: ['always'],
    module,
    args: mapTemplate(factPath ? [['fact_path', factPath]] : [], span),
    until: [],
    noLog: inherited.noLog ?? false,
    notify: [],
    notifyLate: [],
    allow: [],
    folders: [],
  };
  return { ...play, tasks: [gather, ...play.tasks] };
}
