import { booleanType, oneOf, stringType } from '../../types/types.ts';
import { orNone, type ParameterSpec, type TestSpec } from '../signature.ts';
import { matchesVersion, versionOperators } from '../version.ts';

export const versionParameters: readonly ParameterSpec[] = [
  { name: 'version', type: stringType },
  { name: 'operator', type: oneOf(...versionOperators), default: '==' },
  orNone('strict', booleanType),
  orNone('version_type', oneOf('loose', 'strict', 'semver', 'semantic', 'pep440')),
];

export const versionTests: readonly TestSpec[] = [
  {
    name: 'version',
    aliases: ['version_compare'],
    summary:
      'True if a version compares with another one as asked. Part by part; only with `strict` or another `version_type` does a pre-release come before its release. It fails for a string that is not a version.',
    examples: [
      { expression: "'3.4.13' is version('3.4.4', '>=')", value: true },
      { expression: "'5.14.0-362' is version('5.14.0', '>=')", value: true },
      { expression: "'3.5.0-rc.1' is version('3.5.0', '<', version_type='semver')", value: true },
    ],
    input: stringType,
    parameters: versionParameters,
    holds: matchesVersion,
  },
];
