// The trace of a run: its tasks in their order, each with the commands by which it has changed something. It ends
// with what the plan has said about the steps that cannot be undone.
import { whyIrreversible } from '../../src/cli/output/plan-costs.ts';
import type { StampedEvent } from '../../src/core/event.ts';

/** These modules only compute or print. */
const SILENT_MODULES = ['set_fact', 'debug', 'meta'];

/** Values that depend on how long the run has taken. */
const VARYING = [
  [/\b\d{14}\b|\b\d{8}[-T]\d{6}Z?|\b\d{4}-\d\d-\d\d(T[\d:.]+Z)?/g, 'TIME'],
  [/\b[0-9a-f]{12,}\b/g, 'ID'],
] as const;

function commandsOf({ where, commands = [], changes }: Extract<StampedEvent, { type: 'changing' }>): readonly string[] {
  if (commands.length > 0) return commands.map(({ host, command }) => `${host}# ${command}`);
  return changes.map(({ what, after }) => `${where.on}: ${what}${after === undefined ? '' : ` → ${after}`}`);
}

function pointsOfNoReturn(events: readonly StampedEvent[]): readonly string[] {
  const steps = events.find(event => event.type === 'planned-changes')?.steps ?? [];
  const lines = steps.flatMap(({ name, verdict }) => {
    const why = whyIrreversible(verdict);
    return why === undefined ? [] : `  ${name}: ${why}`;
  });
  return lines.length === 0 ? [] : ['', '# cannot be undone', ...lines];
}

export function traceOf(title: string, events: readonly StampedEvent[]): string {
  const lines = [`# ${title}`];
  let phase: string | undefined;
  let task: string | undefined;
  for (const event of events) {
    if (event.type !== 'changing' && (event.type !== 'ended' || event.status === 'skipped')) continue;
    const { where } = event;
    const endsLoop = where.name.includes('…');
    if (endsLoop || SILENT_MODULES.includes(where.module)) continue;
    if (where.phase !== phase) lines.push('', where.phase ?? '');
    phase = where.phase;
    const heading = `  ${where.name} (${where.module})`;
    if (heading !== task) lines.push(heading);
    task = heading;
    if (event.type === 'changing') lines.push(...commandsOf(event).map(line => `      ${line.replace(/\n.*/s, ' …')}`));
  }
  lines.push(...pointsOfNoReturn(events));
  return VARYING.reduce((text, [pattern, name]) => text.replace(pattern, name), `${lines.join('\n')}\n`);
}
