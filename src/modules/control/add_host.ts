import { control } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';

export const addHost = control({
  name: 'add_host',
  summary: 'Adds a host to the inventory, for the following tasks and plays of this run.',
  description: [
    'It runs once for all hosts of the play. All other parameters are variables of the host; `ansible_host`, `ansible_user` and `ansible_port` say how it is',
    'reached. Plays that begin later select it by its name and groups. The plan and lint know only the hosts of the inventory, so hosts that are known',
    'beforehand belong there.',
  ].join('\n'),
  params: Type.Object(
    {
      name: Type.String({
        minLength: 1,
        description: 'The name of the host, with `:PORT` if sshd listens on another port than 22.',
        'x-quorate-aliases': ['hostname', 'host'],
      }),
      groups: Type.Optional(
        Type.Union([Type.String(), Type.Array(Type.String())], {
          description: 'Its groups: a list, or a comma-separated string. New ones are created.',
          'x-quorate-aliases': ['groupname', 'group'],
        }),
      ),
    },
    { additionalProperties: true },
  ),
  addsHosts: true,
  oncePerPlay: true,
  returns: Type.Object({
    add_host: Type.Object({
      host_name: Type.String(),
      groups: Type.Array(Type.String()),
      host_vars: Type.Record(Type.String(), Type.Unknown()),
    }),
  }),
  examples: [
    {
      title: 'A host that an earlier task has created',
      yaml: '- add_host:\n    name: "{{ created.stdout }}"\n    groups: [new]\n    ansible_user: root',
    },
  ],
  control: ({ name, groups = [], ...others }) => {
    const [, host = name, port] = /^([^:]+|\[[^\]]+\]):(\d+)$/.exec(name) ?? [];
    const vars = { ...others, ...(port === undefined ? {} : { ansible_ssh_port: Number(port) }) };
    const names = (typeof groups === 'string' ? groups.split(',') : groups).map(group => group.trim()).filter(Boolean);
    return [{ kind: 'add-host', name: host, groups: [...new Set(names)], vars }];
  },
});
