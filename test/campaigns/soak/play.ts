// Runs one scenario of a soak, with or without a fault, and throws if a check fails afterwards.

import { kinds } from '../../faults/during-runs.ts';
import { type Course, combine, textOf, undisturbed } from '../faults/combination.ts';
import { checkGoal, runNextPlaybook } from '../faults/judge.ts';
import { peakMb } from '../faults/prepared.ts';
import { scenarioOf } from '../prepare.ts';
import type { Drawn } from './draw.ts';
import type { Measured } from './flat.ts';
import { type History, wrongJournals } from './journals.ts';
import { addedAtRest, type Counts, countsOf, type Tallies } from './tally.ts';

export interface Played extends Measured {
  readonly what: string;
  /** Absent if no fault was injected. */
  readonly fault?: string;
  readonly left: Counts;
  /** How often the playbook was run, not counting resumes. */
  readonly runs: number;
}

/** Enough time for a closing connection and its remote processes to disappear. */
const REST_MS = 20_000;
/** If the peer was cut off or crashed, a connection stays half open until sshd's keepalive notices. */
const HALF_OPEN = /^node\d+: (process (sshd|sh|head)|socket of ssh)$/;
const LEAVE_HALF_OPEN = ['cut', 'head-cut', 'head-off'];

export const whatOf = ({ playbook, combination }: Drawn): string => (combination ? textOf(combination) : playbook);

/** `before` is the state of the hosts before the first scenario. A scenario without a fault adds to `courses`. */
export async function play(
  drawn: Drawn,
  { lab, recent }: History,
  before: Tallies,
  courses: Record<string, Course>,
): Promise<Played> {
  const { playbook, combination } = drawn;
  const end = combination ? (await combine(lab, combination)).end : 'goal';
  if (!combination) courses[playbook] = await undisturbed(lab, playbook);
  // The run was not disturbed, and its result has not been checked yet.
  if (end === 'not struck') await checkGoal(lab, { playbook, scenario: scenarioOf(playbook) });
  const fault = end === 'not struck' ? undefined : combination?.fault;
  const runs = ['ran again', 'refused'].includes(end) ? 2 : 1;
  const mayStay = (thing: string) => fault !== undefined && leaves(fault, thing);
  // No file can be removed from the full disk, so a run that finishes there must leave its values to the next one.
  if (fault === 'head-full' && end === 'goal') await runNextPlaybook(lab);
  // A stale lock is checked with the other leftovers below.
  const wrong = wrongJournals(await recent(), playbook, runs).filter(one => !one.endsWith(' has lock'));
  if (wrong.length > 0) throw new Error(`its journals are wrong: ${wrong.join('; ')}`);
  const left = await addedAtRest(lab, before, mayStay, REST_MS);
  const wrongly = left.filter(thing => !mayStay(thing));
  if (wrongly.length > 0) throw new Error(`left on hosts: ${wrongly.join('; ')}`);
  return {
    what: whatOf(drawn),
    playbook,
    ...(fault === undefined ? {} : { fault }),
    end,
    runs,
    left: countsOf(left),
    peakMb: await peakMb(lab),
  };
}

/** True if the fault prevents a run from removing this leftover. */
function leaves(fault: string, thing: string): boolean {
  if (LEAVE_HALF_OPEN.includes(fault) && HALF_OPEN.test(thing)) return true;
  return kinds[fault]?.leaves?.test(thing.replace(/: (file|folder) /, ': ')) === true;
}
