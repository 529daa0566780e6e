import { control } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';

const texts = (description: string) =>
  Type.Optional(Type.Union([Type.String(), Type.Array(Type.String())], { description }));

export const includeVars = control({
  name: 'include_vars',
  summary: 'Loads variables from a file or a directory, for the following tasks on the same host.',
  description: [
    'The file or directory is searched in `vars/` next to the tasks file or in the role, then next to the tasks file, and finally next to the playbook.',
    'If its name and the options are known before the run, it is read and checked together with the playbook, otherwise when the task runs. Expressions in it are',
    'evaluated when the variables are used. Registers and `set_fact` override these variables.',
  ].join('\n'),
  params: closedObject({
    file: Type.Optional(Type.String({ minLength: 1, description: 'The file: a YAML map of variables.' })),
    dir: Type.Optional(
      Type.String({
        minLength: 1,
        description: 'A directory, whose files are read in alphabetical order, instead of `file`.',
      }),
    ),
    name: Type.Optional(
      Type.String({
        pattern: '^[A-Za-z_][A-Za-z0-9_]*$',
        description: 'The name of one variable that holds everything as a map.',
      }),
    ),
    depth: Type.Optional(
      Type.Integer({ minimum: 0, description: 'With `dir`: how many levels of directories are read. 0: all.' }),
    ),
    files_matching: Type.Optional(
      Type.String({ description: 'With `dir`: a regular expression; only files whose names it matches are read.' }),
    ),
    ignore_files: texts('With `dir`: names of files that are left out.'),
    extensions: texts('With `dir`: the endings of the files that are read. By default, `yaml`, `yml` and `json`.'),
    ignore_unknown_extensions: Type.Optional(
      Type.Boolean({ description: 'Accepted for Ansible: files with other endings are always left out.' }),
    ),
    hash_behaviour: Type.Optional(
      Type.Union([Type.Literal('replace'), Type.Literal('merge')], {
        description: 'Accepted for Ansible: a variable replaces an earlier one of the same name.',
      }),
    ),
  }),
  freeForm: 'file',
  readsVars: { from: 'file', folder: 'dir', under: 'name' },
  returns: Type.Object({
    ansible_included_var_files: Type.Array(Type.String()),
    ansible_facts: Type.Optional(
      Type.Record(Type.String(), Type.Unknown(), { description: 'With `register`: the variables.' }),
    ),
  }),
  examples: [
    { title: 'Variables of one site', yaml: '- include_vars: "{{ item }}"\n  loop: [common.yml, north.yml]' },
    { title: 'All files of a directory', yaml: '- include_vars:\n    dir: settings' },
  ],
  lint: given => [
    ...('file' in given === 'dir' in given
      ? [{ at: [], severity: 'error' as const, message: 'include_vars needs either `file` or `dir`' }]
      : []),
    ...(given.hash_behaviour === 'merge'
      ? [
          {
            at: ['hash_behaviour'],
            severity: 'warning' as const,
            message: '`merge` has no effect: a variable replaces an earlier one',
            hint: 'use `| combine(…, recursive=true)` where the value is needed',
          },
        ]
      : []),
  ],
  control: ({ file, dir = '' }) => [{ kind: 'include-vars', file: file ?? dir }],
});
