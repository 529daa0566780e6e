import type { ManualTask } from '../../core/event.ts';
import { oneLine, titleWithItem, visible } from './text/format.ts';
import { type Paint, unpainted } from './text/paint.ts';

/**
 * Renders tasks as shell commands, host by host, with shell prompts. The commands start on the host `home` and return
 * to it. A task without a known command is listed too. The lines have no newlines.
 */
export function manualStepLines(
  tasks: readonly ManualTask[],
  home: string,
  paint: Paint = unpainted,
): readonly string[] {
  const lines: string[] = [];
  let at = home;
  const go = (host: string) => {
    if (host === at) return;
    if (at !== home) lines.push(`${prompt(at, paint)} exit`);
    if (host !== home) lines.push(`${prompt(home, paint)} ssh ${host}`);
    at = host;
  };
  for (const { where, steps } of tasks) {
    lines.push(paint('dim', `# ${titleWithItem(where.name, where.within, where.item)}`));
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
