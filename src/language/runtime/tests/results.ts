import { isList, isMap, Unknown, type Value } from '../../../core/value.ts';
import { anyMap } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { OperandError } from '../operand-error.ts';
import { not } from '../operators.ts';
import type { TestSpec } from '../signature.ts';

/** Reads a status flag of a result. A loop result without its own flag has it if any iteration does. */
function marked(value: Value, mark: 'changed' | 'failed' | 'skipped' | 'unreachable', call: Call): boolean | Unknown {
  if (!isMap(value))
    throw new OperandError(`\`${call.name}\` asks about a registered result`, 'name what a task registers');
  const own = Object.hasOwn(value, mark) ? value[mark] : undefined;
  if (own instanceof Unknown || typeof own === 'boolean') return own;
  const rounds = Object.hasOwn(value, 'results') ? value.results : undefined;
  if (rounds instanceof Unknown) return rounds;
  if (rounds === undefined || !isList(rounds)) return false;
  const marks = rounds.map(round => (round instanceof Unknown ? round : isMap(round) && marked(round, mark, call)));
  return marks.includes(true) || (marks.find(m => m instanceof Unknown) ?? false);
}

/** Reads the `finished` or `started` flag of an `async` result. As in Ansible, 1 counts as true. */
function jobHas(call: Call, mark: 'finished' | 'started'): boolean | Unknown {
  const value = call.map()[mark];
  return value instanceof Unknown ? value : value === undefined || value === 1 || value === true;
}

const onResult = { input: anyMap, parameters: [], takesUnknownParts: true } as const;

export const resultTests: readonly TestSpec[] = [
  {
    ...onResult,
    name: 'changed',
    aliases: ['change'],
    summary: 'True if the registered task changed something.',
    examples: [{ expression: "{'changed': true} is changed", value: true }],
    holds: call => marked(call.input, 'changed', call),
  },
  {
    ...onResult,
    name: 'failed',
    aliases: ['failure'],
    summary: 'True if the registered task failed.',
    examples: [{ expression: "{'failed': false} is failed", value: false }],
    holds: call => marked(call.input, 'failed', call),
  },
  {
    ...onResult,
    name: 'skipped',
    aliases: ['skip'],
    summary: 'True if the registered task was skipped.',
    examples: [{ expression: "{'skipped': true} is skipped", value: true }],
    holds: call => marked(call.input, 'skipped', call),
  },
  {
    ...onResult,
    name: 'unreachable',
    summary: 'True if the host of the registered task could not be reached.',
    examples: [{ expression: "{'unreachable': true} is unreachable", value: true }],
    holds: call => marked(call.input, 'unreachable', call),
  },
  {
    ...onResult,
    name: 'reachable',
    summary: 'True if the host of the registered task could be reached.',
    examples: [{ expression: "{'changed': true} is reachable", value: true }],
    holds: call => not(marked(call.input, 'unreachable', call)),
  },
  {
    ...onResult,
    name: 'finished',
    summary: 'True if the job of the registered task has ended; a task without a job has.',
    examples: [{ expression: "{'finished': 0} is finished", value: false }],
    holds: call => jobHas(call, 'finished'),
  },
  {
    ...onResult,
    name: 'started',
    summary: 'True if the job of the registered task has begun; a task without a job has.',
    examples: [{ expression: "{'started': 1} is started", value: true }],
    holds: call => jobHas(call, 'started'),
  },
  {
    ...onResult,
    name: 'succeeded',
    aliases: ['success', 'ok', 'successful'],
    summary: 'True if the registered task did not fail.',
    examples: [{ expression: "{'failed': false} is succeeded", value: true }],
    holds: call => not(marked(call.input, 'failed', call)),
  },
];
