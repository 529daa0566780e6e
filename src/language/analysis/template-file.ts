import type { Diagnostic, Outcome } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import type { Source } from '../../core/source.ts';
import { type Scope, scopeWithin } from '../../core/template.ts';
import { Unknown } from '../../core/value.ts';
import { templateNames } from '../runtime/template-names.ts';
import { markerNames } from '../syntax/expressions/statements/markers.ts';
import type { FindTemplate, TemplateOptions } from '../syntax/expressions/statements/syntax.ts';
import { compileTemplate, withBreaksOf } from '../templates/template-text.ts';
import { createTemplate, type TypedTemplate } from '../templates/typed-template.ts';
import { stringType } from '../types/types.ts';
import { runToCheck } from './expressions/checked.ts';

/** The template's name as given in the task, and the destination file that the task writes. */
interface Given {
  readonly name?: string;
  readonly dest?: TypedTemplate | undefined;
}

const isOwnName = (name: string): boolean =>
  Object.hasOwn(templateNames, name) || name === 'template_path' || name === 'template_destpath';

type Settings = Pick<TemplateOptions, 'whiteSpace' | 'markers'>;

/** Jinja settings that Ansible accepts in the `#jinja2:` header and quorate does not. */
const OTHER_SETTINGS = [
  'keep_trailing_newline',
  'newline_sequence',
  'line_statement_prefix',
  'line_comment_prefix',
  'trim_blocks',
  'lstrip_blocks',
];

/** Matches Ansible's optional `#jinja2:` settings line at the start of a template. */
const header = /^#jinja2:[ \t]*([^\r\n]*)\r?\n/;

/**
 * Compiles a template file as Ansible does. A first line such as `#jinja2: trim_blocks: false` controls whitespace, and
 * the output ends with at least as many line breaks as the file.
 */
export function compileTemplateFile(
  source: Source,
  usual: Settings,
  find?: FindTemplate,
  given: Given = {},
): Outcome<TypedTemplate> {
  const found = header.exec(source.text);
  const { settings, diagnostics } = settingsIn(source, found?.[1] ?? '', usual);
  const compiled = compileTemplate(source, { ...settings, from: found?.[0].length ?? 0, find });
  const all = [...diagnostics, ...compiled.diagnostics];
  return compiled.value ? { value: asFile(compiled.value, source, given), diagnostics: all } : { diagnostics: all };
}

function settingsIn(
  source: Source,
  line: string,
  usual: Settings,
): { readonly settings: Settings; readonly diagnostics: readonly Diagnostic[] } {
  const diagnostics: Diagnostic[] = [];
  let settings = usual;
  for (const pair of line.split(',').filter(part => part.trim() !== '')) {
    const [, key = '', quoted, bare = ''] = /^\s*(\w+)\s*:\s*(?:["'](\S+)["']|(\S+))\s*$/.exec(pair) ?? [];
    const word = quoted ?? bare;
    const on = /^(true|false)$/i.test(word) ? /^true$/i.test(word) : undefined;
    const { whiteSpace, markers } = settings;
    const marker = markerNames.find(name => name === key);
    if (on !== undefined && key === 'trim_blocks')
      settings = { markers, whiteSpace: { ...whiteSpace, trimBlocks: on } };
    else if (on !== undefined && key === 'lstrip_blocks')
      settings = { markers, whiteSpace: { ...whiteSpace, lstripBlocks: on } };
    else if (marker && word !== '') settings = { whiteSpace, markers: { ...markers, [marker]: word } };
    else {
      const start = source.text.indexOf(pair.trim());
      diagnostics.push({
        code: 'expression-syntax',
        severity: 'error',
        doubt: OTHER_SETTINGS.includes(key) ? 'unsupported' : undefined,
        message: `\`${pair.trim()}\` cannot be set in the first line of a template`,
        span: { source, start, end: start + pair.trim().length },
        hint: 'trim_blocks and lstrip_blocks can, to true or false, and markers such as variable_start_string',
      });
    }
  }
  return { settings, diagnostics };
}

/** Wraps a template to add the standard template variables and keep the file's trailing line breaks. */
function asFile(template: TypedTemplate, source: Source, { name: path = source.name, dest }: Given): TypedTemplate {
  const ownValue = (name: string, scope: Scope) => {
    if (name === 'template_path') return path;
    return name === 'template_destpath'
      ? (dest?.render(scope) ?? '')
      : templateNames[name]?.(source.name, scope.machine);
  };
  const around = (scope: Scope): Scope =>
    scopeWithin(scope, name => {
      const value = scope.get(name);
      return value === undefined && isOwnName(name) ? ownValue(name, scope) : value;
    });
  return createTemplate({
    span: template.span,
    render: scope => {
      const written = template.render(around(scope));
      return typeof written === 'string' ? withBreaksOf(source.text, written) : written;
    },
    check: types => {
      const checked = template.check({
        get: name => types.get(name) ?? (isOwnName(name) ? stringType : undefined),
        unset: name => types.unset?.(name),
        isReplaceable: name => types.isReplaceable?.(name) ?? false,
        isMisspelt: name => types.isMisspelt?.(name) ?? false,
        names: () => [...types.names(), ...Object.keys(templateNames), 'template_path', 'template_destpath'],
        hint: types.hint,
        undefinedNameIs: types.undefinedNameIs,
        isOptional: types.isOptional,
        isStrict: types.isStrict,
        testedPaths: types.testedPaths,
      });
      return { ...checked, uses: checked.uses.filter(use => !isOwnName(use.name)) };
    },
  });
}

/** Returns a template that picks one of the precompiled templates by `name` at run time. */
export function chosenTemplate(name: TypedTemplate, templates: ReadonlyMap<string, TypedTemplate>): TypedTemplate {
  const all = [...templates.values()];
  return createTemplate({
    span: name.span,
    render: scope => {
      const chosen = name.render(scope);
      if (chosen instanceof Unknown) return chosen;
      const template = typeof chosen === 'string' ? templates.get(chosen) : undefined;
      if (template) return template.render(scope);
      throw new Failure('file-not-found', 'the name of the template is none of those that were read before the run', {
        span: name.span,
      });
    },
    check: types =>
      runToCheck(
        stringType,
        all.map(template => template.check(types)),
      ),
  });
}
