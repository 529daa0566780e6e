import { Type } from '../core/schema.ts';
import { adjustableCodes } from './adjustable.ts';

const severity = Type.Enum(['error', 'warning', 'off'], {
  description: 'The severity of such findings; `off` disables them.',
});

const paths = (description: string) => Type.Array(Type.String({ minLength: 1 }), { description });

const rule = (description: string) =>
  Type.Optional(
    Type.Union(
      [
        severity,
        Type.Object(
          {
            severity: Type.Optional(severity),
            exclude: Type.Optional(paths('Globs of files in which it is not reported.')),
          },
          { additionalProperties: false },
        ),
      ],
      { description },
    ),
  );

const rules = adjustableCodes.map(([code, about]) => [code, rule(about)]);

/** The schema of `quorate.yml`. Paths and globs in that file are relative to its folder. */
export const configSchema = Type.Object(
  {
    rules: Type.Optional(
      Type.Object(Object.fromEntries(rules), {
        additionalProperties: false,
        description: 'The severity of each code. Codes whose errors `run` refuses cannot be set here.',
      }),
    ),
    exclude: Type.Optional(paths('Globs of files, such as `charts/**`, to skip when a folder or a glob is linted.')),
    modules: Type.Optional(paths('Folders of custom modules, as with `--modules`.')),
    inventory: Type.Optional(
      Type.String({ minLength: 1, description: 'The inventory whose variables count as defined, as with `-i`.' }),
    ),
    strict: Type.Optional(
      Type.Boolean({
        description:
          'True makes errors of what is unsupported, not checked or unproven, as with `--strict`. By default, playbooks with `params` are strict.',
      }),
    ),
    max_warnings: Type.Optional(
      Type.Integer({
        minimum: 0,
        description: 'The number of warnings above which lint fails, as with `--max-warnings`.',
      }),
    ),
    baseline: Type.Optional(
      Type.Union([Type.Boolean(), Type.String({ minLength: 1 })], {
        description: 'The file of accepted findings: its path, or true for `quorate-baseline.json`.',
      }),
    ),
  },
  {
    title: 'Configuration of `quorate lint`',
    description: '`quorate.yml` in the working directory or in one of its parents.',
    additionalProperties: false,
  },
);

export type Severity = 'error' | 'warning' | 'off';
