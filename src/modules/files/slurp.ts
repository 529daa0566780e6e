import { Failure } from '../../core/failure.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { HOST_PATH } from '../common/paths.ts';

export const slurp = observe({
  name: 'slurp',
  summary: 'Reads a file of the host, in base64.',
  description: 'To get the text itself, use `read_file`, or the filter `b64decode`.',
  params: closedObject({ src: Type.String({ ...HOST_PATH, 'x-quorate-aliases': ['path'], description: 'The file.' }) }),
  returns: Type.Object({
    content: Type.String({ description: 'The content in base64.' }),
    encoding: Type.String({ description: 'Always `base64`.' }),
    source: Type.String({ description: 'The path of the file.' }),
  }),
  examples: [
    {
      title: 'A file of the host in a message',
      yaml: [
        '- slurp:',
        '    src: /etc/hostname',
        '  register: name',
        '- debug:',
        '    msg: "{{ name.content | b64decode }}"',
      ].join('\n'),
    },
  ],
  foresees: false, // Check mode skips it once a change has been skipped.
  async observe(probe, { src }) {
    const bytes = await probe.readFile(src);
    if (bytes === undefined) throw new Failure('task-failed', `file not found: ${src}`);
    return { content: Buffer.from(bytes).toString('base64'), encoding: 'base64', source: src };
  },
});
