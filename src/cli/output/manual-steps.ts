import type { ManualTask } from '../../core/event.ts';
import { oneLine, titleWithItem, visible } from './text/format.ts';
import { type Paint, unpainted } from './text/paint.ts';

/**
 * Renders tasks as shell commands, host by host, with shell prompts. The commands start on the host `home`. A task
 * without a known command is listed in its place, and at the top. The commands of a fallback are comments, so that
 * nobody types them by mistake. The lines have no newlines.
 */
export function manualStepLines(
  tasks: readonly ManualTask[],
  home: string,
  paint: Paint = unpainted,
): readonly string[] {
  const fallbackAt = tasks.findIndex(task => conditionOf(task) !== undefined);
  const usual = fallbackAt === -1 ? tasks : tasks.slice(0, fallbackAt);
  return [
    ...gapLines(tasks).map(line => paint('yellow', line)),
    ...commandLines(usual, home, paint),
    ...fallbackLines(tasks.slice(usual.length), home, paint),
  ];
}

const conditionOf = ({ steps }: ManualTask): string | undefined => steps[0]?.onlyIf;

const titleOf = ({ where }: ManualTask): string => titleWithItem(where.name, where.within, where.item);

function gapLines(tasks: readonly ManualTask[]): readonly string[] {
  const titles = new Set(tasks.filter(({ steps }) => steps.length === 0).map(titleOf));
  if (titles.size === 0) return [];
  return [
    '# These commands are incomplete. Before you begin, find out how to do the following steps:',
    ...[...titles].map(title => `#   ${title}`),
    '#',
  ];
}

function fallbackLines(tasks: readonly ManualTask[], home: string, paint: Paint): readonly string[] {
  const condition = tasks[0] && conditionOf(tasks[0]);
  if (condition === undefined) return [];
  return [
    '#',
    paint('yellow', `# The job is done here. Only if ${oneLine(condition)}, go on with this fallback, from ${home}:`),
    ...commandLines(tasks, home, unpainted).map(line => paint('dim', `#   ${line}`)),
  ];
}

export function commandLines(tasks: readonly ManualTask[], home: string, paint: Paint): readonly string[] {
  const lines: string[] = [];
  let at = home;
  const go = (host: string) => {
    if (host === at) return;
    if (at !== home) lines.push(`${prompt(at, paint)} exit`);
    if (host !== home) lines.push(`${prompt(home, paint)} ssh ${host}`);
    at = host;
  };
  for (const task of tasks) {
    const { where, steps } = task;
    lines.push(paint('dim', `# ${titleOf(task)}`));
    if (steps.length === 0) lines.push(paint('yellow', `#   no known command: ${where.module} on ${where.on}`));
    for (const { host, command, until } of steps) {
      go(host);
      lines.push(`${prompt(host, paint)} ${visible(command)}`);
      if (until !== undefined) lines.push(paint('dim', `#   again until ${oneLine(until)}`));
    }
  }
  return lines;
}

const prompt = (host: string, paint: Paint) => paint('dim', `[root@${host} ~]#`);
