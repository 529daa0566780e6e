import { playbookNames, playbooksByGroup, shippedPlaybooks } from '../../platforms/shipped-playbooks.ts';

/** Lists the shipped playbooks by group, for the help of `quorate run`. */
export function shippedPlaybooksHelp(): string {
  const width = Math.max(...playbookNames.map(name => name.length));
  const groups = playbooksByGroup().map(([title, names]) => {
    const lines = names.map(name => `  ${name.padEnd(width)}  ${shippedPlaybooks[name].purpose}`);
    return [`${title}:`, ...lines].join('\n');
  });
  const more = [
    '`quorate doc PLAYBOOK` lists the inputs of a playbook.',
    "`quorate doc article` has the command for each scenario of the vendor's article.",
  ];
  return [...groups, more.join('\n')].join('\n\n');
}

/** The answer to `run` or `plan` without a playbook. The error comes last, where it stays on the screen. */
export function missingPlaybookHelp(command: string): string {
  const hint = `name one of the playbooks above, or a file of your own: quorate ${command} PLAYBOOK`;
  return `${shippedPlaybooksHelp()}\n\nerror: missing required argument 'playbook'\n  → ${hint}\n`;
}
