import { control } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';

const switches = (description: string, usual: boolean) =>
  Type.Union([Type.Boolean(), Type.String()], { default: usual, description });

/** As in Ansible, any word that does not mean true counts as false. */
const isOn = (value: boolean | string): boolean => value === true || /^(?:true|yes|on|y|t|1)$/i.test(String(value));

export const setStats = control({
  name: 'set_stats',
  summary: 'Accepted for Ansible: sets values for the end of a run.',
  description: 'In Ansible, AWX shows them. Here they are only part of the result.',
  params: closedObject({
    data: Type.Unknown({ description: 'A map of values, by name.' }),
    per_host: switches('Whether each host has values of its own.', false),
    aggregate: switches('Whether equal names are added up.', true),
  }),
  returns: Type.Object({
    ansible_stats: Type.Object({
      data: Type.Record(Type.String(), Type.Unknown()),
      per_host: Type.Boolean(),
      aggregate: Type.Boolean(),
    }),
  }),
  examples: [{ title: 'A value for AWX', yaml: "- set_stats:\n    data: { version: '3.5.21' }" }],
  lint: ({ data }) => {
    const message = data === undefined ? undefined : whyWrong(data);
    return message === undefined ? [] : [{ at: ['data'], severity: 'error', message }];
  },
  control({ data, per_host, aggregate }) {
    const message = whyWrong(data);
    if (message !== undefined) return [{ kind: 'check', that: false, message, fields: { msg: message } }];
    const stats = { data: JSON.parse(JSON.stringify(data)), per_host: isOn(per_host), aggregate: isOn(aggregate) };
    return [{ kind: 'result', fields: { ansible_stats: stats } }];
  },
});

/** Validates `data`, using Ansible's error messages. */
function whyWrong(data: unknown): string | undefined {
  if (typeof data !== 'object' || data === null || Array.isArray(data)) {
    return "The 'data' option needs to be a dictionary/hash";
  }
  const wrong = Object.keys(data).find(name => !/^[a-z_]\w*$/i.test(name));
  return wrong === undefined
    ? undefined
    : `The variable name '${wrong}' is not valid. Variables must start with a letter or underscore character, and contain only letters, numbers and underscores.`;
}
