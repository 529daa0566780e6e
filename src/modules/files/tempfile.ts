import { Failure } from '../../core/failure.ts';
import { act } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { HOST_PATH } from '../common/paths.ts';
import { attributesOf, fileStatus } from './file-status.ts';

const params = closedObject({
  state: Type.Enum(['file', 'directory'], { default: 'file', description: 'What to create.' }),
  path: Type.Optional(
    Type.String({
      ...HOST_PATH,
      description: 'The directory to create it in. Default: that of the host, usually `/tmp`.',
    }),
  ),
  prefix: Type.String({ default: 'ansible.', pattern: '^[^/]*$', description: 'The beginning of its name.' }),
  suffix: Type.String({ default: '', pattern: '^[^/]*$', description: 'The end of its name.' }),
});

const returns = Type.Object({
  path: Type.String({ description: 'Its path.' }),
  state: Type.String(),
  mode: Type.String({ description: 'Four octal digits.' }),
  owner: Type.String(),
  group: Type.String(),
  uid: Type.Integer(),
  gid: Type.Integer(),
  size: Type.Integer(),
});

type Params = Static<typeof params>;

export const tempfile = act<typeof params, typeof returns>({
  name: 'tempfile',
  summary: 'Creates a temporary file or directory with a new name.',
  description:
    'Only its owner can read it. Nothing deletes it: use `file` with `state: absent` when it is no longer needed.',
  params,
  returns,
  examples: [
    {
      title: 'A directory for one play',
      yaml: ['- tempfile:', '    state: directory', '    suffix: .restore', '  register: work'].join('\n'),
    },
  ],
  guarded: false,
  // Creating a second temporary file does no harm.
  repeat: () => 'safe',
  risks: () => [],
  commands: given => [commandFor(given)],
  async apply(host, given) {
    const { code, stdout, stderr } = await host.run(commandFor(given));
    if (code !== 0) throw new Failure('command-failed', `mktemp on ${host.name}: ${stderr.trim()}`);
    const path = stdout.trimEnd();
    const status = await fileStatus(host, path, false);
    if (status === undefined || 'why' in status) throw new Failure('task-failed', `${path} cannot be read`);
    return { path, state: status.type, ...attributesOf(status) };
  },
});

function commandFor({ state, path, prefix, suffix }: Params): readonly string[] {
  const directory = path === undefined ? ['--tmpdir'] : [`--tmpdir=${path}`];
  return [
    'mktemp',
    ...(state === 'directory' ? ['--directory'] : []),
    ...directory,
    '--',
    `${prefix}XXXXXXXX${suffix}`,
  ];
}
