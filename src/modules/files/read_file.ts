import { decodeUtf8 } from '../../core/ansible/bytes.ts';
import { Failure } from '../../core/failure.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { PATH, pathRefusal } from '../common/paths.ts';

const params = closedObject({ path: Type.String({ ...PATH, description: 'The absolute path of the file.' }) });

const returns = Type.Object({
  path: Type.String(),
  exists: Type.Boolean(),
  text: Type.String({ description: "The content; '' if the file does not exist." }),
});

export const readFile = observe<typeof params, typeof returns>({
  name: 'read_file',
  foresees: false, // Check mode skips it once a change has been skipped.
  summary: 'Reads a small text file on the host.',
  description: [
    'Unlike `command: cat`, this module is known to change nothing, so it also runs in check mode and in the dry run. It does not fail if the',
    'file does not exist, but it does if the file is not valid UTF-8.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Read a note of an earlier run',
      yaml: ['- read_file:', '    path: /cm/shared/backup/etcd/note.json', '  register: note'].join('\n'),
    },
  ],
  async observe(probe, { path }) {
    const wrong = pathRefusal(path, false);
    if (wrong !== undefined) throw new Failure('invalid-value', wrong);
    const bytes = await probe.readFile(path);
    if (bytes === undefined) return { path, exists: false, text: '' };
    const text = decodeUtf8(bytes);
    if (text === undefined) throw new Failure('task-failed', `${path} on ${probe.name} is not a text file`);
    return { path, exists: true, text };
  },
});
