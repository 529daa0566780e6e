// `--from` takes a run back to a task. The results from there on are set aside, so that their tasks run again.

import { executionKey, isPartOf, type Where } from '../../core/event.ts';
import {
  type FormerResult,
  isFinal,
  type RecordedResult,
  type RecordedRun,
  type Rewind,
} from '../../core/recorded-run.ts';
import { byPosition, isInHandler, playNumber } from './positions.ts';

interface Located {
  readonly where: Where;
}

/** True if a task is the step at the position `from`, is a part of it, or comes after it. */
export function isAtOrAfter(where: Pick<Where, 'task'>, from: string): boolean {
  if (isPartOf(where.task, from)) return true;
  const start = { task: from };
  // A handler has no fixed place among the tasks of its play.
  if (isInHandler(where) || isInHandler(start)) return playNumber(where) > playNumber(start);
  return byPosition(where.task, from) > 0;
}

/** Returns the executions that run again after this rewind. They must be in the order in which they ran. */
export function rewoundAmong<T extends Located>(executions: readonly T[], rewind: Omit<Rewind, 'name'>): readonly T[] {
  const { from, hosts } = rewind;
  const found = new Set<T>();
  for (const [host, ofHost] of Map.groupBy(executions, ({ where }) => where.host)) {
    if (hosts && !hosts.includes(host)) continue;
    const items = hosts ? currentItems(ofHost, from) : [];
    const start = ofHost.findIndex(
      ({ where }) => isAtOrAfter(where, from) && items.every((item, depth) => where.within[depth] === item),
    );
    if (start < 0) continue;
    for (const execution of ofHost.slice(start)) if (!isEarlierJob(execution, from)) found.add(execution);
  }
  return executions.filter(execution => found.has(execution));
}

/** Returns the items of the loops around a step in its latest execution. */
function currentItems(executions: readonly Located[], step: string): readonly string[] {
  const inside = executions.filter(({ where }) => isPartOf(where.task, step)).map(({ where }) => where.within);
  const depth = inside.reduce((least, within) => Math.min(least, within.length), Number.POSITIVE_INFINITY);
  return inside.at(-1)?.slice(0, depth) ?? [];
}

/** A task with `poll: 0` can end after the tasks that follow it. */
const isEarlierJob = ({ where }: Located, from: string): boolean =>
  where.item !== undefined && where.within.length === 0 && !isInHandler(where) && !isAtOrAfter(where, from);

type Results = Required<Pick<RecordedRun, 'ended' | 'interrupted' | 'changes' | 'former' | 'loopLengths'>>;

/** Returns the recorded results of a run as they are after a rewind. */
export function afterRewind(run: Pick<RecordedRun, keyof Results>, rewind: Rewind): Results {
  const { ended, interrupted, changes = [], former = [], loopLengths = new Map() } = run;
  const rewound = new Set(rewoundAmong<Located>([...ended, ...interrupted], rewind));
  const keys = new Set(rewound.values().map(({ where }) => executionKey(where)));
  const changed = new Set(changes.map(({ where }) => executionKey(where)));
  const setAside = ended
    .filter(record => rewound.has(record))
    .map(record => ({
      ...record,
      madeChange: changed.has(executionKey(record.where)),
      isKept: keeping(record, rewind),
    }));
  return {
    ended: ended.filter(record => !rewound.has(record)),
    interrupted: interrupted.map(change => (rewound.has(change) ? { ...change, runsAgain: true } : change)),
    changes: changes.filter(({ where }) => !keys.has(executionKey(where))),
    // A result that an earlier resume was to keep, and has not reached, counts as it would for any other.
    former: [...former.map(record => (record.isKept ? keptAgain(record, rewind) : record)), ...setAside],
    loopLengths: new Map([...loopLengths].filter(([key]) => !isRewoundLoop(key, rewind))),
  };
}

/** An include and an empty loop have no result that would show it. `key` is the loop's `executionKey`. */
function isRewoundLoop(key: string, { from, hosts }: Rewind): boolean {
  const [task, host]: [string, string] = JSON.parse(key);
  return isAtOrAfter({ task }, from) && (hosts?.includes(host) ?? true);
}

function keeping({ where, status, mustRunAgain }: RecordedResult, { keeps, realigns }: Rewind): FormerResult['isKept'] {
  if (!isFinal(status) || mustRunAgain) return undefined;
  if (realigns) return 'anywhere';
  return status !== 'rescued' && keeps?.includes(where.task) ? 'in-place' : undefined;
}

const keptAgain = (record: FormerResult, rewind: Rewind): FormerResult =>
  keeping(record, rewind) ? record : { ...record, isKept: undefined };
