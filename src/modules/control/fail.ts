import { exactParameter, readableJson } from '../../core/ansible/forms.ts';
import { control } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { isList } from '../../core/value.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';

export const fail = control({
  name: 'fail',
  summary: 'Fails with a message.',
  description: ['Use it with `when` for conditions that no module checks.'].join('\n'),
  params: closedObject({
    msg: Type.Unknown({
      default: 'Failed as requested from task',
      description: 'The reason: a string, or a list of lines.',
    }),
    hint: Type.Optional(Type.String({ description: 'What to do next.' })),
  }),
  returns: Type.Object({}),
  examples: [
    {
      title: 'Stop if a member must not be changed',
      yaml: ['- fail:', '    msg: node001 is the only voter', "  when: health.voters == 1 and node == 'node001'"].join(
        '\n',
      ),
    },
  ],
  isInstant: true, // Never waits, so the runner may read ahead.
  control: ({ msg: given, hint }, form) => {
    const msg = exactParameter('msg', given, form);
    const failure = { kind: 'check', that: false, ...withoutUndefined({ hint }) } as const;
    if (typeof msg === 'string') return [{ ...failure, message: msg }];
    const lines = isList(msg) ? msg : [msg];
    const message = lines.map(line => (typeof line === 'string' ? line : readableJson(line))).join('\n');
    return [{ ...failure, message, fields: { msg } }];
  },
});
