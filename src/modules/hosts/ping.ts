import { Failure } from '../../core/failure.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { readCommand } from '../../host/read-command.ts';

export const ping = observe({
  name: 'ping',
  summary: 'Checks whether commands can run on the host.',
  description: 'It connects to the host and runs `true` there. It does not send ICMP packets.',
  params: closedObject({
    data: Type.String({ default: 'pong', description: 'The text to return; `crash` makes the task fail.' }),
  }),
  returns: Type.Object({
    ping: Type.String({ description: 'The same as `data`.' }),
    module_stdout: Type.Optional(Type.String({ description: 'As in Ansible, after `data: crash`.' })),
    module_stderr: Type.Optional(Type.String({ description: 'The same.' })),
  }),
  answer: () => true, // A task whose name is a question shows "yes" if it succeeds.
  examples: [{ title: 'Whether the host answers', yaml: '- ping:' }],
  foresees: true, // Also runs in check mode after skipped changes.
  isInstant: true, // Never waits, so the runner may read ahead.
  async observe(probe, { data }) {
    const { code } = await probe.read(readCommand(['true']));
    if (code !== 0) throw new Failure('task-failed', `\`true\` on ${probe.name} ended with status ${code}`);
    if (data === 'crash') {
      const result = { rc: 1, module_stdout: '', module_stderr: 'Exception: boom' };
      throw new Failure('task-failed', 'boom', { result });
    }
    return { ping: data };
  },
});
