import type { Diagnostic } from '../diagnostic.ts';
import type { Probe } from '../host.ts';
import type { Span } from '../source.ts';

/** Whose meaning holds where quorate and Ansible differ on purpose. */
export const semanticsNames = ['quorate', 'ansible'] as const;
export type Semantics = (typeof semanticsNames)[number];

interface Meaning extends Readonly<Record<Semantics, string>> {
  readonly subject: string;
  /** Finds it in the text of a file. Absent: the plan shows whether it matters. */
  readonly sign?: RegExp;
}

/** Everything that the setting `semantics` changes. The table in docs/write/ansible.md is generated from this one. */
export const meanings = {
  'run-once': {
    subject: '`run_once`',
    quorate: 'runs once for all batches, on the first host whose conditions are true',
    ansible: 'runs in each batch, and only if the conditions are true on its first host',
  },
  pattern: {
    subject: 'the pattern in `hosts`',
    quorate: 'gives hosts in the order of the inventory, and `a*` does not match the group `all`',
    ansible: 'gives hosts in the order of its parts and of their groups, and `a*` matches `all`',
  },
  'play-hosts': {
    subject: '`play_hosts`',
    quorate: 'has all hosts of the play',
    ansible: 'has the hosts of the batch that have not failed',
    sign: /\bplay_hosts\b/,
  },
  'end-host': {
    subject: '`meta: end_host` and the like',
    quorate: 'still runs the notified handlers',
    ansible: 'discards the notified handlers',
  },
  flush: {
    subject: '`meta: flush_handlers` under a condition',
    quorate: 'always runs',
    ansible: 'runs only where the condition is true',
  },
  address: {
    subject: '`hostvars[HOST].address`',
    quorate: 'is the address of a host that has no such variable',
    ansible: 'is a variable like any other',
    sign: /\bhostvars(?:\.\w+|\[[^\]\n]{1,99}\])(?:\.address\b|\[["']address["']\])/,
  },
  floats: {
    subject: 'a whole float such as `8.0` or `6 / 2`',
    quorate: 'is written without a point',
    ansible: 'keeps its point',
    sign: /(?<=[:=,[-] {0,9})\d{1,20}\.0{1,9}(?= {0,9}(?:$|[,\]}#]))|(?:\| ?(?:round|float)(?:\([^()\n]{0,40}\))?|[\w)] \/ [\w.]{1,80}) ?\}\}/m,
  },
  octal: {
    subject: 'a number such as `0644`, except as a `mode`',
    quorate: 'is 644',
    ansible: 'is 420',
    sign: /(?<=(?<!\bmode|\bdirectory_mode): {1,9})0[0-7]{2,10}(?= {0,9}(?:$|[,}#]))/m,
  },
  keys: {
    subject: 'a key such as `10`, or an integer beyond 2^53 in `from_json` and `from_yaml`',
    quorate: 'is a text',
    ansible: 'is a number',
    sign: /(?<=^ {1,40})\d{1,15}(?=:(?: |$))|\bfrom_(?:json|yaml)\b/m,
  },
  'extra-vars': {
    subject: '`{{ … }}` in a value of `-e`',
    quorate: 'is text',
    ansible: 'is evaluated, unless the playbook has `params`',
  },
  'unit-status': {
    subject: '`status` in the result of `systemd`',
    quorate: 'has the main properties of the unit after the change',
    ansible: 'has all but its environment, from before the change',
    sign: /\.status(?:\.|\[["'])[A-Z]\w{0,40}/,
  },
  'recurse-links': {
    subject: '`file` with `recurse`',
    quorate: 'follows no link in the directory',
    ansible: 'follows links, unless `follow` is false',
  },
  'private-files': {
    subject: 'a new file without `mode`',
    quorate: 'gets 0600 if it holds a secret or its source is private, which its change says',
    ansible: 'gets 0644',
  },
  managed: {
    subject: '`ansible_managed`',
    quorate: 'reads "Managed by quorate: …" unless ansible.cfg sets it',
    ansible: 'reads "Ansible managed" unless ansible.cfg sets it',
    sign: /\bansible_managed\b/,
  },
} as const satisfies Readonly<Record<string, Meaning>>;

export type MeaningName = keyof typeof meanings;

/** The places at which the outcome can depend on the setting, by meaning. */
export type MeaningUses = readonly (readonly [MeaningName, Span])[];

/** Tells a user who has not chosen that the outcome can differ from Ansible's. */
export function noticeOf(name: MeaningName, span: Span): Diagnostic {
  const { subject, quorate, ansible } = meanings[name];
  return {
    code: 'other-meaning',
    severity: 'warning',
    message: `here ${subject} ${quorate}; in Ansible it ${ansible}`,
    span,
    hint: 'choose with `semantics: ansible` or `semantics: quorate` in quorate.yml, or with QUORATE_SEMANTICS',
  };
}

/** For modules: true if Ansible's meanings hold for their task. */
export const isAsInAnsible = (probe: Probe): boolean => probe.setting('quorate_semantics') === 'ansible';
