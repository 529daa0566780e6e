import { control } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';

const params = closedObject({
  seconds: Type.Optional(Type.Number({ minimum: 0, description: 'The duration in seconds.' })),
  minutes: Type.Optional(Type.Number({ minimum: 0, description: 'The duration in minutes, added to `seconds`.' })),
  prompt: Type.Optional(
    Type.String({
      description: 'The text to show. Without a duration, the run continues when someone presses Enter.',
    }),
  ),
  unattended: Type.Optional(
    Type.String({
      description: 'The answer to take without asking: with `--yes`, without a terminal, and in check mode.',
    }),
  ),
  confirm: Type.Boolean({
    default: false,
    description: 'The prompt asks yes or no, and the run stops unless the answer is yes. `--yes` gives that answer.',
  }),
  echo: Type.Boolean({
    default: true,
    description:
      'Show the answer while it is typed. If false, it is a secret: it is masked in all output, and never stored.',
  }),
});

const returns = Type.Object({
  user_input: Type.String({ description: "The text that was typed; '' if nobody was asked." }),
  delta: Type.Optional(Type.Number({ description: 'The duration in seconds, if one was given.' })),
  stdout: Type.Optional(Type.String()),
});

export const pause = control<typeof params, typeof returns>({
  name: 'pause',
  summary: 'Waits for some time, or until someone presses Enter.',
  description: [
    'With a duration, the run waits that long. Without one, it asks at the terminal, once for all hosts of the play, and fails if there is no',
    'terminal. In check mode and in the dry run, it neither waits nor asks, so the plan lacks the changes that depend on the answer.',
    '',
    'Waiting for a fixed time does not prove that something has happened. If you can check it, use `wait_for`, `systemd_check`, `etcd_health` or',
    '`until` instead.',
  ].join('\n'),
  params,
  returns,
  examples: [
    { title: 'Ten seconds', yaml: ['- pause:', '    seconds: 10'].join('\n') },
    { title: 'Until someone has checked', yaml: ['- pause:', '    prompt: Look at the dashboard'].join('\n') },
  ],
  awaitsOthers: true, // Others may change the site during this wait.
  control({ seconds, minutes, prompt, unattended, confirm, echo }) {
    const nothingTyped = { user_input: '' };
    if (confirm)
      return [
        { kind: 'result', fields: nothingTyped },
        { kind: 'confirm', question: prompt ?? 'Go on?' },
      ];
    if (seconds === undefined && minutes === undefined) {
      return [
        { kind: 'result', fields: nothingTyped },
        {
          kind: 'ask',
          ...withoutUndefined({ text: prompt ?? 'The run is paused', unattended, isSecret: !echo || undefined }),
        },
      ];
    }
    const delta = (seconds ?? 0) + (minutes ?? 0) * 60;
    const fields = { ...nothingTyped, delta, stdout: `Paused for ${delta} seconds` };
    return [
      ...(prompt === undefined ? [] : [{ kind: 'show' as const, text: prompt }]),
      { kind: 'wait', ms: delta * 1000 },
      { kind: 'result', fields },
    ];
  },
});
