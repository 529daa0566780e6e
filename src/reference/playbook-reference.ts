// Describes a playbook for `quorate doc` and the manual. Its description is the comment at the top of its file.

import { EVERYWHERE, type PlaybookName, shippedPlaybooks } from '../platforms/shipped-playbooks.ts';

/** Returns the comment at the top of a playbook, without comment marks and lines for editors. */
export function headOf(text: string): string {
  const comment = /^(#.*\n)*/.exec(text)?.[0] ?? '';
  return comment
    .replace(/^# yaml-language-server:.*\n/gm, '')
    .replace(/^# ?/gm, '')
    .trim();
}

/** Converts a playbook's header comment to Markdown. Indented lines become code blocks, unless they continue a list item. */
export function asMarkdown(head: string): string {
  return head.replace(/(^- .*\n)?(?:^ {2,}.*(?:\n|$))+/gm, (lines, item?: string) =>
    item === undefined ? `\`\`\`\n${lines.trimEnd().replace(/^ {2}/gm, '')}\n\`\`\`\n` : lines,
  );
}

export function describeGoalAndPlatforms(name: PlaybookName): string {
  const { goal, platforms } = shippedPlaybooks[name];
  const names = platforms.length === EVERYWHERE.length ? 'all' : platforms.join(', ');
  return `- **Goal:** ${goal}\n- **Platforms:** ${names}`;
}
