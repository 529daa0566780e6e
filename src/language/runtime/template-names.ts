import { shellCommand } from '../../core/manual-steps.ts';
import type { Machine } from '../../core/template.ts';

type Describe = (path: string, machine: Machine | undefined) => string;

const output = (machine: Machine | undefined, ...argv: readonly string[]): string =>
  machine?.run(shellCommand(argv)).trim() ?? '';

/** The built-in variables that describe a template's file. User variables of the same name override them. */
export const templateNames: Readonly<Record<string, Describe>> = {
  ansible_managed: managedText,
  template_fullpath: (path, machine) => machine?.look(path)?.path ?? path,
  template_host: (_path, machine) => output(machine, 'uname', '-n'),
  template_uid: (path, machine) => output(machine, 'stat', '-Lc', '%U', '--', path),
  template_mtime: (path, machine) => output(machine, 'date', '-r', path, '+%Y-%m-%d %H:%M:%S'),
  template_run_date: (_path, machine) => new Date(machine?.now() ?? 0).toISOString().replace('T', ' ').slice(0, 19),
};

/** Builds `ansible_managed`. The configured text can include the template's name and modification time. */
function managedText(path: string, machine: Machine | undefined): string {
  if (machine?.managedText === undefined) return 'Ansible managed';
  const text = machine.managedText.replaceAll(
    /\{(file|host|uid)\}/g,
    (_, part: string) => templateNames[`template_${part.replace('file', 'fullpath')}`]?.(path, machine) ?? '',
  );
  return text.includes('%') ? output(machine, 'date', '-r', path, `+${text}`) : text;
}
