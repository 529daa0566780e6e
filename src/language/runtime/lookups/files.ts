import { posix } from 'node:path';
import { CsvError, type InfoField, parse as parseCsv } from 'csv-parse/sync';
import { Failure } from '../../../core/failure.ts';
import { type Scope, scopeWithin } from '../../../core/template.ts';
import { isList, isMap, type Value } from '../../../core/value.ts';
import { type Markers, markerNames } from '../../syntax/expressions/statements/markers.ts';
import { anyMap, anything, booleanType, stringType } from '../../types/types.ts';
import type { Call, CallContext } from '../call.ts';
import { expandHome } from '../filters/local-files.ts';
import { Missing, type Slot } from '../missing.ts';
import { NotFound, OperandError } from '../operand-error.ts';
import { isFoundIn, readPattern } from '../pattern.ts';
import { readPairs } from '../python/pairs.ts';
import { option } from '../signature.ts';
import { templateNames } from '../template-names.ts';
import { pythonText } from '../text.ts';
import { decryptVault, isVaulted } from '../vault.ts';
import { type LookupSpec, textTerms } from './lookup.ts';
import { firstFoundFolders, lookupPaths, searchedFolders } from './lookup-paths.ts';

const notFound = (
  name: string,
  msg = `could not locate file in lookup: ${name}`,
  hint = 'it lies beside the playbook, or in files/ there',
): Missing => new Missing(() => new NotFound(`there is no file ${name} on this machine that can be read`, hint, msg));

/** Reads a file beside the playbook. Returns undefined if it does not exist. */
const textOf = (call: Call, name: string): string | undefined =>
  call.machine().text(lookupPaths(expandHome(name, call), call.context));

/** Reads a file beside the playbook, decrypting it if it uses Ansible Vault. */
function openedText(call: Call, name: string): string | undefined {
  const text = textOf(call, name);
  return text === undefined ? undefined : opened(call, name, text);
}

function opened(call: Call, name: string, text: string): string {
  if (!isVaulted(text)) return text;
  const plain = call.machine().openVault(text);
  if (plain !== undefined) return plain;
  throw new OperandError(
    `${name} is encrypted with Ansible Vault, and no given password opens it`,
    '--vault-password-file FILE',
  );
}

/** Returns the candidate paths of a template, including those in `templates/`. */
function templatePaths(name: string, context: CallContext): readonly string[] {
  if (posix.isAbsolute(name)) return [name];
  const folders = searchedFolders(context);
  const beside = folders.map(folder => (posix.basename(folder) === 'files' ? posix.dirname(folder) : folder));
  return [...new Set([...beside.map(folder => posix.join(folder, 'templates')), ...folders])].map(folder =>
    posix.join(folder, name),
  );
}

function rendered(call: Call, name: string): Slot {
  const machine = call.machine();
  const read = (file: string) => {
    const path = templatePaths(file, call.context).find(one => machine.look(one)?.kind === 'file');
    const text = path === undefined ? undefined : machine.text([path]);
    return path === undefined || text === undefined ? undefined : { name: path, text: opened(call, file, text) };
  };
  const source = read(name);
  if (!source) {
    const msg = `the template file ${name} could not be found for the lookup`;
    return notFound(name, msg, 'it lies in templates/ beside the playbook');
  }
  const whiteSpace = { trimBlocks: call.flag('trim_blocks'), lstripBlocks: call.flag('lstrip_blocks') };
  const given = markerNames.flatMap(marker => {
    const text = call.optionalText(marker);
    return text === undefined ? [] : [[marker, text] as const];
  });
  const markers: Markers = Object.fromEntries(given);
  // Ansible does not take a blank file for a template without output.
  const keepsType = source.text.trim() !== '';
  const { value, diagnostics } = call.context.compile(source, { whiteSpace, markers, keepsType, find: read });
  const wrong = diagnostics.find(found => found.severity === 'error');
  if (!value || wrong)
    throw new Failure(
      'evaluation-failed',
      wrong?.message ?? `${name} has errors`,
      wrong?.span ? { span: wrong.span } : {},
    );
  const written = value.render(withVars(call.context.scope, call.argument('template_vars'), source.name));
  if (typeof written !== 'string') return written;
  // As in Ansible, the text ends with at least as many line breaks as the file.
  return written + '\n'.repeat(Math.max(0, breaksAtEnd(source.text) - breaksAtEnd(written)));
}

function breaksAtEnd(text: string): number {
  let count = 0;
  while (text.at(-1 - count) === '\n') count += 1;
  return count;
}

function withVars(scope: Scope, vars: Value, path: string): Scope {
  return scopeWithin(scope, name => {
    const value = isMap(vars) && Object.hasOwn(vars, name) ? vars[name] : scope.get(name);
    return value === undefined && Object.hasOwn(templateNames, name)
      ? templateNames[name]?.(path, scope.machine)
      : value;
  });
}

/** Lists the candidate files for terms that are plain names or `{files: […], paths: […], skip: true}`. */
function candidates(
  terms: readonly Value[],
  call: Call,
): { readonly names: readonly string[]; readonly skips: boolean } {
  const split = (value: Value | undefined, at: RegExp): readonly string[] => {
    if (value === undefined || value === null) return [];
    return (isList(value) ? value.map(pythonText) : [pythonText(value)])
      .flatMap(text => text.split(at))
      .filter(Boolean);
  };
  const named = (files: Value | undefined, paths: Value | undefined): readonly string[] => {
    const [all, folders] = [split(files, /[,;]/), split(paths, /[,:;]/)];
    return folders.length === 0 ? all : folders.flatMap(folder => all.map(file => posix.join(folder, file)));
  };
  let skips = call.flag('skip');
  const names = terms.flatMap((term): readonly string[] => {
    if (isList(term)) {
      const inner = candidates(term, call);
      skips ||= inner.skips;
      return inner.names;
    }
    if (!isMap(term)) return call.argument('paths') === null ? [pythonText(term)] : named(term, call.argument('paths'));
    skips ||= term.skip === true;
    return named(term.files, term.paths);
  });
  return { names: names.length > 0 ? names : named(call.argument('files'), call.argument('paths')), skips };
}

function firstFound(call: Call): readonly Slot[] {
  const { names, skips } = candidates(call.rest(), call);
  const folders = firstFoundFolders(call.textArgument('subdir'), call.context);
  for (const name of names.map(one => expandHome(one, call))) {
    for (const path of posix.isAbsolute(name) ? [name] : folders.map(folder => posix.join(folder, name))) {
      const found = call.machine().look(path);
      if (found?.kind) return [found.path];
    }
  }
  return skips
    ? []
    : [
        new Missing(
          () =>
            new NotFound(
              `none of these files is there: ${names.join(', ')}`,
              'skip=true copes with it',
              'No file was found when using first_found.',
            ),
        ),
      ];
}

/** Parses an INI or Java properties file into one map of values per section. */
function sections(text: string): ReadonlyMap<string, ReadonlyMap<string, string>> {
  const found = new Map<string, Map<string, string>>([['global', new Map()]]);
  let current = 'global';
  for (const line of text.split('\n').map(one => one.trim())) {
    if (line.startsWith('[') && line.endsWith(']')) current = line.slice(1, -1);
    else if (line !== '' && !/^[#;]/.test(line)) {
      const at = line.search(/[=:]/);
      const [key, value] = at < 0 ? [line, ''] : [line.slice(0, at).trimEnd(), line.slice(at + 1).trimStart()];
      const held = found.get(current) ?? new Map<string, string>();
      found.set(current, held.set(key.toLowerCase(), value));
    }
  }
  return found;
}

/** Parses a term such as `key section=x file=y`. Each setting can also be a named argument. */
function settingsIn(call: Call, term: string, names: readonly string[]) {
  const { rest: key, pairs } = readPairs(term);
  const unknown = [...pairs.keys()].find(name => !names.includes(name));
  if (unknown !== undefined)
    throw new OperandError(`${unknown} is not a valid option`, undefined, `${unknown} is not a valid option`);
  if (key === '')
    throw new OperandError('there is nothing to look for', undefined, 'Search key is required but was not found');
  const setting = (name: string): string => pairs.get(name) ?? pythonText(call.argument(name));
  return { key, setting, fallback: pairs.get('default') ?? call.given('default') };
}

function fromIni(call: Call, term: string): readonly Slot[] {
  const { key, setting, fallback } = settingsIn(call, term, [
    'type',
    'file',
    'section',
    're',
    'default',
    'encoding',
    'case_sensitive',
    'allow_no_value',
  ]);
  const text = openedText(call, setting('file'));
  if (text === undefined) return [notFound(setting('file'))];
  const section = setting('type') === 'properties' ? 'global' : setting('section');
  const held = sections(text).get(section) ?? new Map<string, string>();
  if (setting('re').toLowerCase() !== 'true') return [held.get(key.toLowerCase()) ?? fallback ?? ''];
  const pattern = readPattern(key, { ignorecase: true });
  return [...held].filter(([name]) => isFoundIn(name, pattern)).map(([, value]) => value);
}

/** Reads CSV as Python does, which takes any text. */
function rowsOf(text: string, delimiter: string): readonly (readonly string[])[] {
  // If text follows the closing quote, as in `"rack 1" north`, the parser keeps both quotes, and Python drops them.
  const cast = (field: string, { quoting }: InfoField): string => {
    const hasKeptQuotes = quoting && field.startsWith('"') && !text.includes(`"${field.replaceAll('"', '""')}"`);
    return hasKeptQuotes ? field.replace(/^"([^"]*)"/, '$1') : field;
  };
  try {
    return parseCsv(text, { delimiter, record_delimiter: '\n', relax_quotes: true, relax_column_count: true, cast });
  } catch (error) {
    // A quote that stays open takes the rest of the file.
    if (error instanceof CsvError && error.code === 'CSV_QUOTE_NOT_CLOSED') return rowsOf(`${text}"`, delimiter);
    throw error;
  }
}

function fromCsv(call: Call, term: string): readonly Slot[] {
  const options = ['file', 'delimiter', 'col', 'keycol', 'default', 'encoding'];
  const { key, setting, fallback } = settingsIn(call, term, options);
  const text = textOf(call, setting('file'));
  if (text === undefined) {
    const file = setting('file');
    return [notFound(file, `csvfile: [Errno 2] No such file or directory: '${file}'`)];
  }
  const delimiter = ['TAB', '\\t'].includes(setting('delimiter')) ? '\t' : setting('delimiter');
  const cellOf = (row: readonly string[] | undefined, option: string) => {
    const column = Number(setting(option));
    if (!Number.isInteger(column)) throw new OperandError(`\`${option}\` of \`csvfile\` must be a whole number`);
    return row?.at(column);
  };
  const rows = rowsOf(text.replaceAll(/\r\n?/g, '\n'), delimiter);
  const row = rows.find(one => cellOf(one, 'keycol') === key);
  const cell = cellOf(row, 'col') ?? fallback;
  return cell === undefined ? [] : [cell];
}

/** Lookups that read files of the machine that runs quorate. */
export const fileLookups: readonly LookupSpec[] = [
  {
    name: 'file',
    summary:
      'The content of a file on the machine that runs quorate, without white space at its end (`rstrip=false` keeps it, `lstrip=true` also strips its beginning).',
    example: "lookup('file', 'key.pub')",
    usesMachine: true,
    options: [option('rstrip', booleanType, true), option('lstrip', booleanType, false)],
    find: call =>
      textTerms(call).map(name => {
        const text = openedText(call, name);
        if (text === undefined) return notFound(name);
        const begun = call.flag('lstrip') ? text.trimStart() : text;
        return call.flag('rstrip') ? begun.trimEnd() : begun;
      }),
  },
  {
    name: 'template',
    summary: 'The rendered template. Its text is never parsed: add `| from_json` or `| from_yaml` for that.',
    example: "lookup('template', 'members.j2')",
    usesMachine: true,
    options: [
      option('template_vars', anyMap, {}),
      option('trim_blocks', booleanType, true),
      option('lstrip_blocks', booleanType, false),
      ...[...markerNames, 'convert_data', 'jinja2_native'].map(name => option(name, anything, null)),
    ],
    find: call => textTerms(call).map(name => rendered(call, name)),
  },
  {
    name: 'fileglob',
    summary: 'The files that match a pattern, beside the playbook or in its `files/`.',
    example: "query('fileglob', 'certificates/*.pem')",
    usesMachine: true,
    find: call =>
      textTerms(call).flatMap(pattern => {
        const paths = lookupPaths(expandHome(pattern, call), call.context);
        return paths.map(path => call.machine().glob(path)).find(found => found.length > 0) ?? [];
      }),
  },
  {
    name: 'first_found',
    summary: 'The path of the first file that exists. With `skip`, the result is empty if none does.',
    example: "lookup('first_found', [inventory_hostname ~ '.yml', 'default.yml'])",
    usesMachine: true,
    options: [
      option('files', anything, null),
      option('paths', anything, null),
      option('skip', booleanType, false),
      option('subdir', stringType, 'files'),
    ],
    find: firstFound,
  },
  {
    name: 'ini',
    summary: 'The value of a key in a section of an INI file.',
    example: "lookup('ini', 'port', section='etcd', file='cluster.ini')",
    usesMachine: true,
    options: [
      option('type', stringType, 'ini'),
      option('file', stringType, 'ansible.ini'),
      option('section', stringType, 'global'),
      option('re', anything, false),
      option('encoding', stringType, 'utf-8'),
      option('case_sensitive', booleanType, false),
      option('allow_no_value', booleanType, false),
    ],
    find: call => textTerms(call).flatMap(term => fromIni(call, term)),
  },
  {
    name: 'csvfile',
    summary: 'The cell in a column (`col`, from 0) of the first row of a CSV file that has the term in `keycol`.',
    example: "lookup('csvfile', 'node001', file='racks.csv', delimiter=',', col=1)",
    usesMachine: true,
    options: [
      option('file', stringType, 'ansible.csv'),
      option('delimiter', stringType, 'TAB'),
      option('col', anything, 1),
      option('keycol', anything, 0),
      option('encoding', stringType, 'utf-8'),
    ],
    find: call => textTerms(call).flatMap(term => fromCsv(call, term)),
  },
  {
    name: 'unvault',
    summary:
      'The content of a file, which may be encrypted with Ansible Vault; `secret` opens it, or a password of the run.',
    example: "lookup('unvault', 'token.yml')",
    usesMachine: true,
    options: [option('secret', anything, null)],
    find: call =>
      textTerms(call).map(name => {
        const secret = call.optionalText('secret');
        const text = secret === undefined ? openedText(call, name) : textOf(call, name);
        if (text === undefined) return notFound(name);
        return secret === undefined || !isVaulted(text) ? text : decryptVault(text, secret);
      }),
  },
];
