import { control } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';

export const groupBy = control({
  name: 'group_by',
  summary: 'Puts each host into a group that a value names, for the following tasks and plays of this run.',
  description:
    'The host gets the variables of the group from the inventory and from `group_vars`. Plays that begin later can select the group.',
  params: closedObject({
    key: Type.String({
      minLength: 1,
      description: 'The name of the group, such as `os_{{ ansible_facts.distribution }}`. Blanks become `-`.',
    }),
    parents: Type.Optional(
      Type.Union([Type.String(), Type.Array(Type.String())], {
        description: 'Groups that this group belongs to. By default, only `all`.',
      }),
    ),
  }),
  addsHosts: true,
  returns: Type.Object({ add_group: Type.String(), parent_groups: Type.Array(Type.String()) }),
  examples: [
    { title: 'A group for each distribution', yaml: '- group_by:\n    key: "os_{{ ansible_facts.distribution }}"' },
  ],
  control: ({ key, parents = ['all'] }) => {
    const withoutBlanks = (group: string) => group.replaceAll(' ', '-');
    return [{ kind: 'join-group', group: withoutBlanks(key), parents: [parents].flat().map(withoutBlanks) }];
  },
});
