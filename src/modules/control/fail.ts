import { control } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';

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
  control: ({ msg, hint }) => {
    let message: string;
    if (typeof msg === 'string') message = msg;
    else if (Array.isArray(msg)) message = msg.join('\n');
    else message = JSON.stringify(msg);
    return [{ kind: 'check', that: false, message, ...(hint === undefined ? {} : { hint }) }];
  },
});
