import { control } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';

export const asyncStatus = control({
  name: 'async_status',
  summary: 'Tells whether a task that was started with `async` and `poll: 0` has ended, and returns its result.',
  description: [
    'With `until` and `retries`, it waits for the end. It fails if the task has failed. A job that was running when the run was interrupted cannot be',
    'found after `quorate resume`.',
  ].join('\n'),
  params: closedObject({
    jid: Type.String({ minLength: 1, description: 'The `ansible_job_id` that the task has registered.' }),
    mode: Type.Optional(
      Type.Union([Type.Literal('status'), Type.Literal('cleanup')], {
        description: '`cleanup` forgets the result.',
      }),
    ),
  }),
  failureKeeps: true, // The result is complete even if the task fails.
  returns: Type.Object(
    {
      ansible_job_id: Type.String(),
      started: Type.Boolean({ description: 'Always true.' }),
      finished: Type.Boolean({ description: 'True if the task has ended; then all of its result is there, too.' }),
    },
    { additionalProperties: true },
  ),
  examples: [
    {
      title: 'Waits for a task',
      yaml: [
        '- command: /usr/local/bin/long-backup',
        '  async: 3600',
        '  poll: 0',
        '  register: backup',
        '- async_status:',
        '    jid: "{{ backup.ansible_job_id }}"',
        '  register: job',
        '  until: job.finished',
        '  retries: 360',
        '  delay: 10',
      ].join('\n'),
    },
  ],
  control: ({ jid, mode }) => [{ kind: 'job', id: jid, forget: mode === 'cleanup' }],
});
