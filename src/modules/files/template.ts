import { converge } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { ignoredOption } from '../common/common-params.ts';
import {
  type FileState,
  type FileToWrite,
  observeFile,
  risksOfWriting,
  stepsOfWriting,
  writeFile,
  writeParams,
  writeResult,
} from './write-file.ts';

/** A configurable template delimiter, for files that contain `{{` themselves. */
const marker = (what: string, standard: string) =>
  Type.String({ default: standard, minLength: 1, description: `The characters that ${what}.` });

const params = closedObject({
  src: Type.String({
    pattern: '^[^\\n\\r]+$',
    description: 'The template on this machine, next to the playbook or in its `templates/`.',
  }),
  ...writeParams,
  trim_blocks: Type.Boolean({ default: true, description: 'Remove the newline after a statement.' }),
  lstrip_blocks: Type.Boolean({
    default: false,
    description: 'Remove the white space before a statement at the beginning of a line.',
  }),
  newline_sequence: Type.Enum(['\n', '\r', '\r\n', '\\n', '\\r', '\\r\\n'], {
    default: '\n',
    description: 'The end of each line of the file.',
  }),
  output_encoding: Type.String({
    default: 'utf-8',
    ...ignoredOption('files are always written in UTF-8', ['utf-8', 'utf8', 'UTF-8']),
  }),
  variable_start_string: marker('begin an expression', '{{'),
  variable_end_string: marker('end an expression', '}}'),
  block_start_string: marker('begin a statement', '{%'),
  block_end_string: marker('end a statement', '%}'),
  comment_start_string: marker('begin a comment', '{#'),
  comment_end_string: marker('end a comment', '#}'),
  content: Type.Optional(
    Type.String({ 'x-quorate-made': true, description: 'The rendered template; set by quorate.' }),
  ),
});

type Params = Static<typeof params>;

export const template = converge<typeof params, typeof writeResult, FileState>({
  name: 'template',
  summary: 'Writes a file from a template of this machine.',
  description: [
    'Templates support the expressions of playbooks and the Jinja statements `if`, `for`, `set`, `macro`, `filter`, `with` and `raw`',
    '([templates](../reference/language.md#expressions-and-templates)). A template is part of the playbook: its names and types are checked with it, and `resume` reports if',
    'it has changed. So its name must be literal, or an expression with known values: from a literal `loop`, or from an input with an `enum`.',
    '',
    'Otherwise this module works like `copy`: it compares content, mode and owner, replaces the file atomically, and keeps the old one with',
    '`backup`. The guards treat writing into `/var/lib/etcd`, or into the data directory of a member elsewhere, as wiping that member.',
  ].join('\n'),
  params,
  returns: writeResult,
  examples: [
    {
      title: 'templates/etcd.conf.j2 next to the playbook',
      yaml: ['- template:', '    src: etcd.conf.j2', '    dest: /etc/etcd.conf', "    mode: '0600'"].join('\n'),
    },
  ],
  guarded: false,
  ofHost: true, // The other head node does not share this state.
  rendered: { from: 'src', into: 'content' },
  observe: async (probe, given) => await observeFile(probe, fileToWrite(given)),
  risks: (given, found) => risksOfWriting(given, found),
  apply: async (host, given, found) => await writeFile(host, fileToWrite(given), found),
  byHand: (given, { host }, found) => stepsOfWriting(fileToWrite(given), host, found),
});

function fileToWrite(given: Params): FileToWrite {
  const { src, content = '', newline_sequence } = given;
  const newline = newline_sequence.replace('\\r', '\r').replace('\\n', '\n');
  const bytes = new TextEncoder().encode(newline === '\n' ? content : content.replaceAll('\n', newline));
  return { ...given, name: src.replace(/^.*\//, ''), bytes, isTyped: true, isPrivate: false };
}
