import { defineModule, noRisks, readEtcd, Type, writeEtcd } from '../../../src/api.ts';

export default defineModule({
  kind: 'converge',
  name: 'etcd_key',
  summary: 'Sets a key in etcd.',
  description: 'Writes the value only if the key has another one.',
  params: Type.Object(
    {
      key: Type.String({ description: 'The key.' }),
      value: Type.String({ description: 'Its value.', minLength: 1 }),
    },
    { additionalProperties: false },
  ),
  returns: Type.Object({ value: Type.String({ description: 'The value that the key now has.' }) }),
  examples: [],
  guarded: false,
  risks: noRisks,
  settleMs: () => 5000,

  async observe(probe, { key, value }) {
    const output = await readEtcd(probe, ['get', key, '--print-value-only']);
    const present = output.replace(/\n$/, '');
    if (present === value) return { kind: 'same', state: present, result: { value } };
    return { kind: 'differs', state: present, changes: [{ what: key, before: present, after: value }] };
  },

  async apply(host, { key, value }) {
    await writeEtcd(host, ['put', key], { input: value });
  },
});
