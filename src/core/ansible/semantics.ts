import type { Diagnostic } from '../diagnostic.ts';
import type { Span } from '../source.ts';

/** The choices of behaviour for the cases in which quorate deliberately differs from Ansible. */
export const semanticsNames = ['quorate', 'ansible'] as const;
export type Semantics = (typeof semanticsNames)[number];

interface SemanticDifference extends Readonly<Record<Semantics, string>> {
  readonly subject: string;
  /** Patterns that find uses of this feature in a playbook's source, for uses that the plan does not reveal. */
  readonly signs?: readonly RegExp[];
}

/** Everything that the setting `semantics` changes. The table in docs/reference/ansible-differences.md is generated from this one. */
export const semanticDifferences = {
  'run-once': {
    subject: '`run_once`',
    quorate: 'runs once for all batches, on the first host whose conditions are true',
    ansible: 'runs in each batch, and only if the conditions are true on its first host',
  },
  hosts: {
    subject: 'the list of the hosts of a play',
    quorate: "has the inventory's order, `a*` does not match `all`, and `play_hosts` is the whole list",
    ansible: "has the pattern's order, `a*` matches `all`, and `play_hosts` is what is left of the batch",
    signs: [/\bplay_hosts\b/],
  },
  handlers: {
    subject: 'a notified handler',
    quorate: 'also runs after `meta: end_host` and the like, and at a `flush_handlers` whose condition is false',
    ansible: 'runs in neither case',
  },
  roles: {
    subject: 'a role that is listed again with only a keyword like `become` changed',
    quorate: 'runs again',
    ansible: 'runs once',
  },
  numbers: {
    subject: 'a number',
    quorate: 'has no `.0`, is decimal even as `0644` (except as a `mode`), and is a string as a key',
    ansible: 'keeps its point, is octal as `0644`, and stays a number',
    signs: [
      /(?<=[:=,[-] {0,9})\d{1,20}\.0{1,9}(?= {0,9}(?:$|[,\]}#]))|(?:\| ?(?:round|float)(?:\([^()\n]{0,40}\))?|[\w)] \/ [\w.]{1,80}) ?\}\}/m,
      /(?<=(?<!\bmode|\bdirectory_mode): {1,9})0[0-7]{2,10}(?= {0,9}(?:$|[,}#]))/m,
      /(?<=^ {1,40}(?:- )?|[{,] {0,9})\d{1,15}(?=:(?: |$))/m,
    ],
  },
  'parsed-numbers': {
    subject: 'a number from `from_json` or `from_yaml`',
    quorate: 'loses its `.0`, and is a string beyond 2^53',
    ansible: 'stays as it is',
  },
  'command-lookups': {
    subject: 'the command of the lookup `pipe` or `lines`',
    quorate: 'runs in the current folder',
    ansible: "runs in the playbook's folder",
    signs: [/\b(?:lookup|query|q)\( ?["'](?:ansible\.builtin\.)?(?:pipe|lines)["']|\bwith_(?:pipe|lines):/],
  },
  backslashes: {
    subject: 'a backslash in a string inside `{{ … }}`',
    quorate: 'begins an escape such as `\\n`, `\\b` or `\\\\`',
    ansible: 'stays a backslash, except in template files',
  },
  'line-breaks': {
    subject: 'a line break at the end of a value',
    quorate:
      'is added even if the expression before it gives one, is dropped after `-}}` or a lone number, and can be `\\r\\n`',
    ansible: 'is added whenever the text would lack it, and only then; `\\r\\n` becomes `\\n` throughout',
  },
  'extra-vars': {
    subject: '`{{ … }}` in a value of `-e`',
    quorate: 'is text',
    ansible: 'is evaluated, unless the playbook has `params`',
  },
  'filled-in': {
    subject: 'a missing `hostvars[HOST].address`',
    quorate: 'is filled in from the inventory',
    ansible: 'stays undefined',
    signs: [/\bhostvars(?:\.\w+|\[[^\]\n]{1,99}\])(?:\.address\b|\[["']address["']\])/],
  },
  facts: {
    subject: 'a fact',
    quorate:
      'is read by a shell command, so `lsb`, `dns`, `fqdn`, the minor version of Debian and details of interfaces can differ',
    ansible: "comes from Ansible's `setup`, if this machine has ansible-core and the host has Python",
    signs: [
      /\bansible_(?:facts\.|facts\[["'])?(?:lsb|dns|fqdn|distribution_version|interfaces)\b/,
      /\b(?:ipv4_secondaries|pciid|active_slave)\b/,
    ],
  },
  'unit-status': {
    subject: '`status` in the result of `systemd`',
    quorate: 'has the main properties of the unit after the change',
    ansible: 'has all but its environment, from before the change',
    signs: [/\.status(?:\.|\[["'])[A-Z]\w{0,40}/],
  },
  modes: {
    subject: 'the mode of a file',
    quorate: 'is not set through links by `recurse`, and is 0600 for a new one with a secret or a private source',
    ansible: 'is set through links unless `follow` is false, and is 0644 for a new one',
  },
  'copied-folders': {
    subject: 'a folder that `copy` copies with `remote_src`',
    quorate: 'gets `directory_mode`',
    ansible: "keeps its source's mode, except that the outermost one gets `mode`",
  },
  'missing-fetch': {
    subject: '`dest` in the result of a `fetch` that finds no file',
    quorate: 'is empty',
    ansible: 'is undefined',
  },
  attempts: {
    subject: '`attempts` of a task whose retries have run out',
    quorate: 'counts all attempts',
    ansible: 'counts only the retries',
    signs: [/\.attempts\b/],
  },
  timeouts: {
    subject: 'a task that is ended at its `timeout`',
    quorate: 'fails like any other: it can be retried, be `changed`, and be accepted by `failed_when`',
    ansible: 'fails at once, and is not `changed`',
  },
  'no-retries': {
    subject: '`until` with `retries: 0`',
    quorate: 'fails the task if it is false',
    ansible: 'is not evaluated',
  },
  'failed-loops': {
    subject: 'a loop in which one item fails and another makes a change',
    quorate: 'notifies its handlers',
    ansible: 'does not',
  },
  'item-results': {
    subject: 'the `register` of a loop, inside that loop',
    quorate: 'keeps the value that it had before the loop',
    ansible: 'has the result of the last item that was not skipped',
  },
  managed: {
    subject: '`ansible_managed`',
    quorate: 'reads "Managed by quorate: …" unless ansible.cfg sets it',
    ansible: 'reads "Ansible managed" unless ansible.cfg sets it',
    signs: [/\bansible_managed\b/],
  },
} as const satisfies Readonly<Record<string, SemanticDifference>>;

export type DifferenceName = keyof typeof semanticDifferences;

/** The places in a playbook whose behaviour can depend on `semantics`, each with the name of the difference. */
export type DifferenceUses = readonly (readonly [DifferenceName, Span])[];

/** Builds the warning that the outcome can differ from Ansible's, for users who have not set `semantics`. */
export function semanticsWarning(name: DifferenceName, span: Span): Diagnostic {
  const { subject, quorate, ansible } = semanticDifferences[name];
  return {
    code: 'other-meaning',
    severity: 'warning',
    message: `here ${subject} ${quorate}; in Ansible it ${ansible}`,
    span,
    hint: 'choose with `semantics: ansible` or `semantics: quorate` in quorate.yml, or with QUORATE_SEMANTICS',
  };
}
