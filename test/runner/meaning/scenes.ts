// Helpers for the tests that write their playbooks out, and let them fail at a chosen command.

import type { Plan } from '../../../src/core/plan.ts';
import { planOf, type State, type Trial, type TrialOptions } from './trial.ts';

export const change = (name: string, keywords = {}): object => ({
  name,
  command: `/opt/change ${name}{{ item | default('') }}`,
  ...keywords,
});

export const playOf = (tasks: readonly object[], play = {}, files = {}): Promise<Plan> =>
  planOf({ 'site.yml': [{ hosts: 'one', gather_facts: false, tasks, ...play }], ...files });

export const failing = (pattern: RegExp): TrialOptions => ({ fails: line => pattern.test(line) });

/** Lists the changes that were made after an earlier state. */
export const since = (before: State, { changes }: State): string =>
  changes
    .slice(before.changes.length)
    .map(words => words[2])
    .join(' ');

export const commandsOf = ({ end }: Trial): readonly string[] | undefined =>
  end.choices?.map(({ command }) => command.replace('quorate resume r1 ', ''));

export const warningsOf = (before: State, { journal }: State): readonly string[] =>
  journal.slice(before.journal.length).flatMap(event => (event.type === 'warning' ? event.message : []));
