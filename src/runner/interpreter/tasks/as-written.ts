// As under Ansible, the values in a user's task are not shown or recorded. The playbook's own text stands for them.

import { isShippedStep } from '../../../core/event.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import type { Module } from '../../../core/module.ts';
import type { Task } from '../../../core/plan.ts';
import { sourceText } from '../../../core/source.ts';
import type { Template } from '../../../core/template.ts';
import { isMap, type Json, type JsonMap } from '../../../core/value.ts';
import { isAboutSnapshots, statusFieldsOf } from '../../journal/lasting/lasting-event.ts';
import type { ByHand } from '../parts.ts';
import type { Execution } from './execution.ts';

/** Returns the command of a user's task with its `{{ … }}`. Returns undefined if the command has no values to hide. */
export function commandAsWritten({ task: { module, args }, where }: Execution): string | undefined {
  if (isShippedStep(where) || module.kind !== 'act' || module.freeForm === undefined) return undefined;
  const [, command = args] = args.entries?.find(([name]) => name === module.freeForm || name === 'argv') ?? [];
  return command.literal ? undefined : asWritten(command);
}

/** Returns the command of a task with its values. */
export function commandIn(params: JsonMap, { freeForm }: Pick<Module, 'freeForm'>): string | undefined {
  if (freeForm === undefined) return undefined;
  const { [freeForm]: line, argv } = params;
  if (typeof line === 'string') return line;
  return Array.isArray(argv) ? shellCommand(argv.map(String)) : undefined;
}

function asWritten({ written, items, span }: Template): string {
  return written ?? (items && shellCommand(items.map(asWritten))) ?? sourceText(span);
}

/** Replaces the commands that do a task by hand if they would have values, such as its input or a file's content. */
export function withoutValues(byHand: ByHand, execution: Execution): ByHand {
  const { task, where } = execution;
  const { module, args, environment = [] } = task;
  // The modules that guards check take the names of members and units, which a person needs in order to go on.
  const isAboutCluster = isShippedStep(where) || ('guarded' in module && module.guarded) || keepsEvidence(task);
  if (isAboutCluster || [args, ...environment].every(({ literal }) => literal)) return byHand;
  const parameters = args.entries?.map(([name, value]) => `${name}=${asWritten(value)}`) ?? [asWritten(args)];
  const command = commandAsWritten(execution) ?? `${module.name} ${parameters.join(' ')}`;
  return context => (byHand(context)?.length ? [{ host: where.on, command }] : []);
}

/** Returns as much of a result as a resume needs. Returns undefined if that is all of it. */
export function resultToKeep(execution: Execution, result: Json, hasFailed: boolean): Json | undefined {
  const { task, where } = execution;
  if (isShippedStep(where) || !isMap(result)) return undefined;
  const isWholeLoop = task.loop !== undefined && where.item === undefined;
  // A `rescue` section can read the result of a failure. That of a loop follows from those of its items.
  const isNeeded = task.register !== undefined || (!isWholeLoop && (hasFailed || isReadByRun(task)));
  if (!isNeeded) return statusFieldsOf(result);
  const command = commandAsWritten(execution);
  return command === undefined ? undefined : withCommand(result, command);
}

/** True if the run itself takes something from the result, such as variables, a job or a file that was left. */
function isReadByRun(task: Task): boolean {
  const { module, poll } = task;
  const informsRun = module.leaves ?? module.leavingHosts ?? module.restoredCluster;
  return module.kind === 'control' || poll !== undefined || informsRun !== undefined || keepsEvidence(task);
}

const keepsEvidence = ({ module }: Task): boolean =>
  (module.kind === 'act' && module.proves !== undefined) || isAboutSnapshots(module.name);

function withCommand(result: Json, cmd: string): Json {
  if (!isMap(result)) return result;
  const { results } = result;
  if (Array.isArray(results)) return { ...result, results: results.map(item => withCommand(item, cmd)) };
  return 'cmd' in result ? { ...result, cmd } : result;
}
