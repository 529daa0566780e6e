import { defineModule, Failure, noRisks, Type } from 'quorate';

const decoder = new TextDecoder();
const encoder = new TextEncoder();

export default defineModule({
  kind: 'converge',
  name: 'greeting',
  summary: 'Ensures that a file has the given content.',
  description: 'Describe here what the module relies on, and what it refuses.',
  params: Type.Object(
    {
      path: Type.String({ pattern: '^/', description: 'The absolute path of the file.' }),
      text: Type.String({ description: 'The complete contents of the file.' }),
    },
    { additionalProperties: false },
  ),
  returns: Type.Object({ path: Type.String({ description: 'The file.' }) }),
  examples: [{ title: 'A greeting', yaml: "- greeting:\n    path: /etc/motd\n    text: welcome" }],
  // Set this to true if the module can change the members of etcd or stop one: a run then shows its planned changes
  // first.
  guarded: false,

  // Reads the current state; the probe can't change anything. It also runs in check mode, and again after `apply`.
  async observe(probe, { path, text }) {
    const bytes = await probe.readFile(path);
    const now = bytes && decoder.decode(bytes);
    if (now === text) return { kind: 'same', state: now, result: { path } };
    const before = now === undefined ? 'absent' : now;
    return { kind: 'differs', state: now, changes: [{ what: path, before, after: text }] };
  },

  // The risks for etcd. Guards treat custom modules as opaque in any case: they compare the members before and after.
  risks: noRisks,

  // Makes the change. Report problems as a Failure with the cause and the host.
  async apply(host, { path, text }) {
    if (path.endsWith('/')) throw new Failure('task-failed', `${path} on ${host.name} is a folder`);
    await host.writeFile(path, encoder.encode(text), 0o644);
    return undefined;
  },

  // The time that the effect of `apply` may take to be visible, in milliseconds.
  settleMs: () => 0,
});
