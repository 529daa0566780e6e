import { defineModule, Failure, readCommand, Type } from '../../../src/api.ts';

export default defineModule({
  kind: 'observe',
  name: 'timezone',
  summary: "Reads the host's time zone.",
  description: 'Reads the link `/etc/localtime`.',
  params: Type.Object({}, { additionalProperties: false }),
  returns: Type.Object({ name: Type.String({ description: 'Such as `Europe/Amsterdam`.' }) }),
  examples: [],
  foresees: false,

  async observe(probe) {
    const { code, stdout } = await probe.read(readCommand(['readlink', '/etc/localtime']));
    if (code !== 0) throw new Failure('task-failed', `/etc/localtime on ${probe.name} is not a link`);
    return { name: stdout.trim().replace(/^.*\/zoneinfo\//, '') };
  },
});
