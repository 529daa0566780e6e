// The trace of a run: its tasks in their order, each with its parameters and the commands by which it has changed
// something. It ends with what the plan has said about the steps that cannot be undone.
import { whyIrreversible } from '../../src/cli/output/plan-costs.ts';
import type { StampedEvent } from '../../src/core/event.ts';
import { withoutOmitted } from '../../src/core/parameters/omit.ts';
import { isMap, type Json, type Value } from '../../src/core/value.ts';
import { jsonOf } from '../../src/runner/interpreter/variables/values.ts';
import type { TaskParameters } from './task-parameters.ts';

/** These modules only compute or print. */
const SILENT_MODULES = ['set_fact', 'debug', 'meta'];

/** These parameters do not decide anything: they are messages, or the values of conditions whose text is `written`. */
const UNTRACED_PARAMETERS = ['that', 'fail_msg', 'success_msg', 'again_with', 'next'];

/** A longer value, such as the description of the whole site or the content of a file, is left out. */
const MAX_VALUE_LENGTH = 200;

/** Values that depend on how long the run has taken, or on the process that runs the test. */
const VARYING = [
  [/\b\d{14}\b|\b\d{8}[-T]\d{6}Z?|\b\d{4}-\d\d-\d\d(T[\d:.]+Z)?/g, 'TIME'],
  [/\b[0-9a-f]{12,}\b/g, 'ID'],
  // The lock in the database has the ID of the process.
  [/(?<=_size=)[1-9]\d*/g, 'BYTES'],
] as const;

function commandsOf({ where, commands = [], changes }: Extract<StampedEvent, { type: 'changing' }>): readonly string[] {
  if (commands.length > 0) return commands.map(({ host, command }) => `${host}# ${command}`);
  return changes.map(({ what, after }) => `${where.on}: ${what}${after === undefined ? '' : ` → ${after}`}`);
}

function formatValue(value: Json): string {
  const isWord = typeof value === 'string' && /^\S+$/.test(value);
  const text = isWord ? value : JSON.stringify(value);
  return text.length > MAX_VALUE_LENGTH ? '…' : text;
}

function formatParameters(rendered: Value): string {
  const given = withoutOmitted(rendered);
  if (!isMap(given)) return '';
  return Object.entries(given)
    .filter(([name]) => !UNTRACED_PARAMETERS.includes(name))
    .map(([name, value]) => `${name}=${formatValue(jsonOf(value))}`)
    .join(' ');
}

/** Returns a line for each different set of parameters. */
function parameterLines(renderings: readonly Value[]): readonly string[] {
  const texts = new Set(renderings.map(formatParameters));
  return [...texts].filter(text => text !== '').map(text => `      with ${text}`);
}

function pointsOfNoReturn(events: readonly StampedEvent[]): readonly string[] {
  const steps = events.find(event => event.type === 'planned-changes')?.steps ?? [];
  const lines = steps.flatMap(({ name, verdict }) => {
    const why = whyIrreversible(verdict);
    return why === undefined ? [] : `  ${name}: ${why}`;
  });
  return lines.length === 0 ? [] : ['', '# cannot be undone', ...lines];
}

export function traceOf(title: string, events: readonly StampedEvent[], parameters: TaskParameters): string {
  const lines = [`# ${title}`];
  let phase: string | undefined;
  let task: string | undefined;
  let pendingParameters: readonly string[] = [];
  for (const event of events) {
    if (event.type === 'task-started') pendingParameters = parameterLines(parameters.get(event) ?? []);
    if (event.type !== 'changing' && (event.type !== 'ended' || event.status === 'skipped')) continue;
    const { where } = event;
    const endsLoop = where.name.includes('…');
    if (endsLoop || SILENT_MODULES.includes(where.module)) continue;
    if (where.phase !== phase) lines.push('', where.phase ?? '');
    phase = where.phase;
    const delegate = where.on === where.host ? '' : ` on ${where.on}`;
    const heading = `  ${where.name} (${where.module}${delegate})`;
    if (heading !== task) lines.push(heading);
    task = heading;
    lines.push(...pendingParameters);
    pendingParameters = [];
    if (event.type === 'changing') lines.push(...commandsOf(event).map(line => `      ${line.replace(/\n.*/s, ' …')}`));
  }
  lines.push(...pointsOfNoReturn(events));
  return VARYING.reduce((text, [pattern, name]) => text.replace(pattern, name), `${lines.join('\n')}\n`);
}
