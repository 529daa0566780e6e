import { unreachable, type Where } from '../../core/event.ts';
import type { KillPoint, SimulationFinding, SimulationReport } from '../../core/simulation.ts';
import { countOf } from '../../core/units/count-of.ts';
import { wrap } from './text/columns.ts';
import { oneLine, titleWithItem } from './text/format.ts';
import type { Paint } from './text/paint.ts';

/**
 * Renders the result of simulated kills: one line if all runs end as they should, otherwise one for each kind of
 * deviation.
 */
export function simulationLines(report: SimulationReport, paint: Paint, columns: number): string[] {
  const { boundaries, states, chains, asks, failed, findings, anew, undecided, undecidedAnew } = report;
  const end = failed === 0 ? 'every resume ends as it should' : `${countOf(failed, 'resume')} would end differently`;
  const sentences = [
    `killed after each of ${countOf(boundaries, 'journal line')} (${countOf(states, 'different state')}): ${end}`,
  ];
  if (chains)
    sentences.push(
      `killed ${countOf(chains.kills, 'time')} at random in ${countOf(chains.runs, 'run')}, up to ${chains.longest} times a run, ` +
        `also during resumes (seed ${chains.seed}, ${countOf(chains.states, 'different state')})`,
    );
  if (asks.length > 0)
    sentences.push(`${countOf(asks.length, 'resume')} would ask whether this was completed: ${namesOf(asks)}`);
  if (undecided > 0)
    sentences.push(`for ${countOf(undecided, 'resume')}, the end depends on data that only the hosts have`);
  if (anew.length === 0 && findings.length === 0)
    sentences.push(`run again instead of resumed: ends as it should every time${exceptUndecided(undecidedAnew)}`);
  const lines = sentences.map(line => paint(failed === 0 ? 'green' : 'dim', line));
  const room = Math.max(30, columns - 4);
  const findingLines = (all: readonly SimulationFinding[], style: 'red' | 'yellow', how: string) =>
    all
      .flatMap(finding => [`${how}, ${textOf(finding)}`, ...(finding.hint === undefined ? [] : [`→ ${finding.hint}`])])
      .flatMap(line => wrap(oneLine(line), room).map((part, i) => paint(style, `${i === 0 ? '  ' : '    '}${part}`)));
  return [
    paint('bold', 'Simulated kills'),
    ...lines,
    ...findingLines(findings, 'red', 'resumed'),
    ...findingLines(anew, 'yellow', 'run again instead of resumed'),
  ];
}

/**
 * Returns a clause about the simulated runs with an unknown outcome, since only a real host can show whether some tasks
 * are already done.
 */
function exceptUndecided(undecidedAnew: number): string {
  return undecidedAnew === 0 ? '' : `, except ${undecidedAnew} whose end depends on data that only the hosts have`;
}

function textOf({ kind, outcome, message, times, killed: [first = []] }: SimulationFinding): string {
  const at = first.map(pointText).join(', then ');
  const others = times === 1 ? '' : ` (and ${countOf(times - 1, 'time')} more)`;
  return `killed ${at}${others}: ${kind === 'stops' ? `the run would end as ${outcome}: ` : ''}${message}`;
}

function pointText({ moment, where }: KillPoint): string {
  const task = where ? taskText(where) : 'the run';
  switch (moment) {
    case 'begun':
      return 'at the start';
    case 'announced':
      return `before ${task} was made`;
    case 'in part':
      return `after ${task} was committed, before BCM applied it`;
    case 'made':
      return `after ${task} was made, before its end was recorded`;
    case 'ended':
      return `after ${task}`;
    default:
      return unreachable(moment);
  }
}

function namesOf(points: readonly KillPoint[]): string {
  return [...new Set(points.flatMap(({ where }) => (where ? [taskText(where)] : [])))].join(', ');
}

function taskText({ name, within, item, on }: Where): string {
  return `“${titleWithItem(name, within, item)}” on ${on}`;
}
