import { defineModule, Failure, noRisks, Type } from 'quorate';

const decoder = new TextDecoder();
const encoder = new TextEncoder();

export default defineModule({
  kind: 'converge',
  name: 'greeting',
  summary: 'Sees to it that a file has a text.',
  description: 'What it relies on, and what it refuses.',
  params: Type.Object(
    {
      path: Type.String({ pattern: '^/', description: 'The file, from the root.' }),
      text: Type.String({ description: 'All that is to stand in it.' }),
    },
    { additionalProperties: false },
  ),
  returns: Type.Object({ path: Type.String({ description: 'The file.' }) }),
  examples: [{ title: 'A greeting', yaml: "- greeting:\n    path: /etc/motd\n    text: welcome" }],
  // True where it can change the members of etcd, or stop one: then the course of a run is shown first.
  weighed: false,

  // Only looks: its probe cannot change anything. It runs in check mode too, and again after `apply`.
  async observe(probe, { path, text }) {
    const bytes = await probe.readFile(path);
    const now = bytes && decoder.decode(bytes);
    if (now === text) return { kind: 'same', state: now, result: { path } };
    const before = now === undefined ? 'absent' : now;
    return { kind: 'differs', state: now, changes: [{ what: path, before, after: text }] };
  },

  // What it costs etcd. To guards it is opaque all the same: the members are compared before and after it.
  risks: noRisks,

  // Makes the change. What is wrong is a Failure: the cause, and the host.
  async apply(host, { path, text }) {
    if (path.endsWith('/')) throw new Failure('task-failed', `${path} on ${host.name} is a folder`);
    await host.writeFile(path, encoder.encode(text), 0o644);
    return undefined;
  },

  // How long the effect of `apply` may take to be seen, in milliseconds.
  settleMs: () => 0,
});
