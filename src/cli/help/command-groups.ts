// The layout of `--help`: commands and options stand under headings.
import { type CommandUnknownOpts, Help, type HelpConfiguration } from '@commander-js/extra-typings';
import { loginOptions, type runOptions } from '../../core/run-options.ts';

type Groups = Readonly<Record<string, readonly string[]>>;
type OptionNames = readonly (keyof typeof runOptions)[];

const OPERATE = 'Operate a cluster:';
const OTHER_OPTIONS = 'Options:';
const RARE_OPTIONS = 'More options:';

/** A command that is not listed here operates a cluster. Those come last, where they stay on a screen of 24 lines. */
const COMMAND_GROUPS: Groups = {
  'Get started:': ['demo', 'doc', 'self-check', 'completion', 'help'],
  'Write and test playbooks:': ['new', 'test', 'lab'],
  'Lint playbooks:': ['lint', 'schema'],
  'Look things up:': ['runs', 'report', 'snapshots', 'inspect', 'inventory'],
};

/** The options of `run` and `plan`. */
const OPTION_GROUPS: Groups = {
  'Common options:': [
    ...(['extraVars', 'inventory', 'check', 'diff', 'yes', 'verbose', 'allow', 'note', 'json'] satisfies OptionNames),
    'commands',
    'simulate',
  ],
  'Choose hosts and tasks:': [
    'limit',
    'tags',
    'skipTags',
    'startAtTask',
    'listHosts',
    'listTasks',
    'listTags',
  ] satisfies OptionNames,
  'Log in, sudo and Ansible Vault:': Object.keys(loginOptions),
};

const HEADINGS = [...Object.keys(COMMAND_GROUPS), ...Object.keys(OPTION_GROUPS), RARE_OPTIONS, OTHER_OPTIONS, OPERATE];
/** A longer term gets a line of its own, so that the descriptions still fit into 80 columns. */
const WIDEST_TERM = 29;

const headingOf = (groups: Groups, name: string): string | undefined =>
  Object.keys(groups).find(heading => groups[heading]?.includes(name));

/** Puts each command, and each option of `run` and `plan`, under the heading of its use. */
export function groupCommands(top: CommandUnknownOpts): void {
  for (const command of top.createHelp().visibleCommands(top)) {
    command.helpGroup(headingOf(COMMAND_GROUPS, command.name()) ?? OPERATE);
    if (!['run', 'plan'].includes(command.name())) continue;
    for (const option of command.createHelp().visibleOptions(command))
      option.helpGroup(headingOf(OPTION_GROUPS, option.attributeName()) ?? RARE_OPTIONS);
  }
}

export const helpLayout: HelpConfiguration = {
  formatHelp(command, helper) {
    const sections = Help.prototype.formatHelp.call(helper, command, helper).trimEnd().split('\n\n');
    const rank = (section: string): number => HEADINGS.findIndex(heading => section.startsWith(heading));
    return `${sections.toSorted((a, b) => rank(a) - rank(b)).join('\n\n')}\n`;
  },
  formatItem(term, termWidth, description, helper) {
    const width = Math.min(termWidth, WIDEST_TERM);
    const item = (first: string): string => Help.prototype.formatItem.call(helper, first, width, description, helper);
    return term.length > width ? `  ${term}\n${item('')}` : item(term);
  },
};
