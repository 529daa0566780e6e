import { parseAnsibleBoolean } from '../../core/ansible/connection-vars.ts';
import { secretArguments } from '../../core/commands/secret-arguments.ts';
import { control } from '../../core/module.ts';
import type { RunEffect } from '../../core/modules/run-effect.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { isRecord, type Json, mapIn } from '../../core/value.ts';

type Spec = Readonly<Record<string, Json>>;

export const validateArgumentSpec = control({
  name: 'validate_argument_spec',
  summary: 'Checks arguments against a specification.',
  description: [
    'Fails if a required argument is missing, has the wrong type, or is not one of its `choices`. A value of another type is accepted if Ansible',
    'would convert it: the string "7" is an `int`. Roles with meta/argument_specs.yml are checked automatically.',
  ].join('\n'),
  params: closedObject({
    argument_spec: Type.Record(Type.String(), Type.Unknown(), {
      description:
        'The specification of each argument: `type` (default: str), `required`, `choices`, `elements` for a list, `options` for a dict, `no_log` for a secret.',
    }),
    provided_arguments: Type.Record(Type.String(), Type.Unknown(), {
      default: {},
      description: 'The arguments to check.',
    }),
    validate_args_context: Type.Optional(
      Type.Record(Type.String(), Type.Unknown(), {
        description: 'Accepted for playbooks of Ansible; it is returned.',
      }),
    ),
  }),
  returns: Type.Object({
    msg: Type.String(),
    argument_errors: Type.Optional(Type.Array(Type.String(), { description: 'All problems, if there are any.' })),
    validate_args_context: Type.Record(Type.String(), Type.Unknown()),
  }),
  examples: [
    {
      title: 'Check the variables of a tasks file',
      yaml: [
        '- validate_argument_spec:',
        '    argument_spec:',
        '      port: { type: int, required: true }',
        '      mode: { type: str, choices: [learner, voter] }',
        '    provided_arguments: { port: 2379, mode: voter }',
      ].join('\n'),
    },
  ],
  secretsIn: ({ argument_spec, provided_arguments }) =>
    secretArguments(mapIn(argument_spec), name => mapIn(provided_arguments)[name]),
  control({ argument_spec, provided_arguments, validate_args_context }): readonly RunEffect[] {
    const problems = problemsIn(mapIn(argument_spec), mapIn(provided_arguments), '');
    const context = { validate_args_context: mapIn(validate_args_context) };
    if (problems.length === 0) {
      return [{ kind: 'result', fields: { ...context, msg: 'The arg spec validation passed' } }];
    }
    const fields = {
      ...context,
      argument_errors: problems,
      msg: `Validation of arguments failed:\n${problems.join('\n')}`,
    };
    return [{ kind: 'check', that: false, message: problems.join('; '), fields }];
  },
});

function problemsIn(spec: Spec, given: Spec, path: string): readonly string[] {
  return Object.entries(spec).flatMap(([name, option]) => {
    const at = path === '' ? name : `${path}.${name}`;
    const about = mapIn(option);
    const isRequiredText = about.required === true && (about.type ?? 'str') === 'str';
    // As in Ansible, none is an empty string there.
    const value = given[name] === null && isRequiredText ? '' : given[name];
    if (value === undefined || value === null) return about.required === true ? [`the argument ${at} is missing`] : [];
    return problemsOf(about, value, at);
  });
}

function problemsOf(about: Spec, value: Json, at: string): readonly string[] {
  const type = typeof about.type === 'string' ? about.type : 'str';
  if (!isOfType(type, value))
    return [`the argument ${at} must be ${typeNames[type] ?? type}, not ${JSON.stringify(value)}`];
  const { choices } = about;
  if (Array.isArray(choices)) {
    // As in Ansible, true also stands for `yes`.
    const allowed = choices.flatMap(choice => [String(choice), String(parseAnsibleBoolean(choice) ?? choice)]);
    const off = (Array.isArray(value) ? value : [value]).filter(one => !allowed.includes(String(one)));
    if (off.length > 0) return [`the argument ${at} must be one of ${choices.join(', ')}, not ${off.join(', ')}`];
  }
  if (type === 'dict' && about.options !== undefined) return problemsIn(mapIn(about.options), mapIn(value), at);
  if (!Array.isArray(value)) return [];
  const element = { type: about.elements ?? 'raw', ...(about.options === undefined ? {} : { options: about.options }) };
  return value.flatMap((one, i) => problemsOf(element, one, `${at}[${i}]`));
}

const typeNames: Readonly<Record<string, string>> = {
  int: 'a whole number',
  float: 'a number',
  bool: 'true or false',
  list: 'a list',
  dict: 'a map',
};

/** True if the value has the type, or Ansible would convert it. */
function isOfType(type: string, value: Json): boolean {
  const isText = typeof value === 'string';
  switch (type) {
    case 'int':
      return Number.isInteger(value) || (isText && /^\s*[-+]?\d+\s*$/.test(value));
    case 'float':
      return typeof value === 'number' || (isText && value.trim() !== '' && Number.isFinite(Number(value)));
    case 'bool':
      return parseAnsibleBoolean(value) !== undefined;
    case 'list':
      return Array.isArray(value) || isText || typeof value === 'number';
    case 'dict':
      return isRecord(value) || (isText && /^\s*\{|=/.test(value));
    default:
      return true;
  }
}
