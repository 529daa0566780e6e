import { globOf } from '../../core/ansible/wildcards.ts';
import type { Play, Step, Task } from '../../core/plan.ts';
import { sourceText } from '../../core/source.ts';
import { literalText } from '../../core/template.ts';
import { Unknown } from '../../core/value.ts';

/** Drops everything before the first task of that name. Returns undefined if there is no such task. */
export function startingAt(plays: readonly Play[], name: string): readonly Play[] | undefined {
  const isWanted = matcherOf(name);
  const first = plays.findIndex(({ tasks }) => stepsFrom(tasks, isWanted));
  const play = plays[first];
  return play && [shortened(play, isWanted), ...plays.slice(first + 1)];
}

function shortened(play: Play, isWanted: Matcher): Play {
  const { id, tasks, begin } = play;
  const [first] = tasks;
  const kept = stepsFrom(tasks, isWanted) ?? tasks;
  // As in Ansible, the play still gathers facts even if it starts at a later task.
  const facts = first && isFactsTask(id, first) && kept[0] !== first ? [first] : [];
  const short = { ...play, tasks: [...facts, ...kept] };
  if (!begin) return short;
  const beginShort: typeof begin = (...now) => {
    const begun = begin(...now);
    return begun === undefined || begun instanceof Unknown ? begun : shortened(begun, isWanted);
  };
  return { ...short, begin: beginShort };
}

const isFactsTask = (play: string, step: Step): boolean => step.id === `${play}.g`;

type Matcher = (task: Task) => boolean;

/** Returns the steps starting at the wanted task, or undefined if they do not contain it. */
function stepsFrom(steps: readonly Step[], isWanted: Matcher): readonly Step[] | undefined {
  for (const [index, step] of steps.entries()) {
    const after = steps.slice(index + 1);
    if (step.kind === 'task' && isWanted(step)) return [step, ...after];
    if (step.kind !== 'block' && step.kind !== 'include') continue;
    const body = stepsFrom(step.body, isWanted);
    if (body) return [{ ...step, body }, ...after];
  }
  return undefined;
}

/** Builds a matcher for task names, which may be given as a glob. */
function matcherOf(name: string): Matcher {
  const matches = globOf(name);
  return ({ name: title, module }) => {
    const text = title ? (literalText(title) ?? sourceText(title.span)) : module.name;
    return text === name || matches(text);
  };
}
