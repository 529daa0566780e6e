import type { Json } from '../../../core/value.ts';
import { spellsFalse } from '../../runtime/switches.ts';
import type { Node } from '../../syntax/document.ts';
import { type Parser, parseTemplate, SeparateParser } from '../../syntax/parse-values.ts';
import { toJson } from '../../syntax/to-json.ts';
import { parseYaml } from '../../syntax/yaml.ts';
import type { TypedTemplate } from '../../templates/template.ts';
import { type Type, typeOfValue, widen } from '../../types/types.ts';
import type { Inputs } from '../inputs.ts';

/** The values of `-e` as Ansible reads them, for a playbook that declares no params. */
export interface ExtraVars {
  readonly values: Readonly<Record<string, Json>>;
  /** Templates for the values that plain JSON cannot fully represent. */
  readonly templates: ReadonlyMap<string, TypedTemplate>;
}

export function extraVarsOf(parser: Parser, inputs: Inputs | undefined): ExtraVars {
  const values = { ...inputs?.values };
  const templates = new Map<string, TypedTemplate>();
  for (const [name, text] of Object.entries(inputs?.written ?? {})) {
    const node = parseYaml({ name: `-e ${name}`, text }).value;
    if (!node) continue;
    values[name] = toJson(node);
    const found = new SeparateParser(parser.machine);
    templates.set(name, parseTemplate(found, node));
    // Omit the source location, because its text may be a secret.
    for (const { code, severity } of found.diagnostics.filter(one => one.severity === 'error')) {
      const message = `the expression in \`-e ${name}\` cannot be read`;
      parser.report({
        code,
        severity,
        message,
        hint: 'if the braces are text, write the value with `!unsafe` in a file for -e @FILE',
      });
    }
  }
  return { values, templates };
}

/** The type of a value of `-e`. It leaves out the text, which may be secret, and differs from run to run. */
export function typeOfExtraVar(value: Json): Type {
  return typeof value === 'string' && spellsFalse(value)
    ? { kind: 'string', isFalseWord: true }
    : widen(typeOfValue(value));
}

/** Serializes a value as equivalent one-line YAML. `open` decrypts an encrypted value. */
export function flowYaml(node: Node, open: (encrypted: string) => string): string {
  if (node.kind === 'list') return `[${node.items.map(item => flowYaml(item, open)).join(',')}]`;
  if (node.kind === 'map') {
    const entries = node.entries.map(
      ({ key, isNumber, value }) => `${isNumber ? `${key}: ` : `${JSON.stringify(key)}:`}${flowYaml(value, open)}`,
    );
    return `{${entries.join(',')}}`;
  }
  const { value, exact, isUnsafe, isVaulted } = node;
  if (exact) return { integer: `${value}`, float: `${value}.0`, octal: `0${value}` }[exact];
  const json = JSON.stringify(isVaulted ? open(String(value)) : value);
  return isUnsafe || isVaulted ? `!unsafe ${json}` : json;
}
