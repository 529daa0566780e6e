import { playbookNames, playbooksByGroup, shippedPlaybooks } from '../platforms/shipped-playbooks.ts';

/** Lists the shipped playbooks by group, for the help of `quorate run`. */
export function shippedPlaybooksHelp(): string {
  const width = Math.max(...playbookNames.map(name => name.length));
  const groups = playbooksByGroup().map(([title, names]) => {
    const lines = names.map(name => `  ${name.padEnd(width)}  ${shippedPlaybooks[name].purpose}`);
    return [`${title}:`, ...lines].join('\n');
  });
  return ['', ...groups, '`quorate doc PLAYBOOK` lists the inputs of a playbook.'].join('\n\n').slice(1);
}
