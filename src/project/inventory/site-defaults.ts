// Reads the file in which a site gives the common inputs its own defaults.
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { SITE_INPUTS } from '../../core/commands/next-command.ts';
import { type Diagnostic, hasErrors, type Outcome } from '../../core/diagnostic.ts';
import type { SiteDefaults } from '../../core/inventory.ts';
import type { Source } from '../../core/source.ts';
import { type Json, mapIn } from '../../core/value.ts';
import type { Io } from '../../io/io.ts';
import { readText } from '../../io/text-file.ts';
import { whyDistrusted } from '../../io/trust.ts';
import { CLUSTER_PARAM } from '../../language/analysis/shipped/common-params.ts';
import { didYouMean } from '../../language/hints/did-you-mean.ts';
import { faultOf, fromText, nodeTypes } from '../../language/schemas/param-schema.ts';
import type { Schema } from '../../language/schemas/schema-walk.ts';
import { type Entry, entriesIn, isEmpty } from '../../language/syntax/document.ts';
import { toJson } from '../../language/syntax/to-json.ts';
import { parseYaml } from '../../language/syntax/yaml.ts';

const USUAL_FILE = '/etc/quorate/defaults.yml';

/** These describe one cluster, and `status` reads them from its platform. */
const OF_ONE_CLUSTER = [CLUSTER_PARAM, ...Object.keys(SITE_INPUTS)];

/**
 * Has no value if there is no such file, or if it cannot be used. If only some lines have errors, the value has the
 * others. Adds the file's text to `texts`, so that a resume notices an edit.
 */
export function readSiteDefaults(io: Io, texts: Map<string, string>): Outcome<SiteDefaults> {
  const file = resolve(io.cwd, io.env.QUORATE_DEFAULTS || USUAL_FILE);
  if (!io.env.QUORATE_DEFAULTS && !existsSync(file)) return { diagnostics: [] };
  const distrust = whyDistrusted(file);
  if (distrust !== undefined) {
    const message = `${file} is not used, because ${distrust}`;
    const hint = 'it decides where snapshots go and which are deleted, so only root may be able to change it';
    return { diagnostics: [{ code: 'untrusted-file', severity: 'error', message, hint }] };
  }
  const text = readText(io)(file);
  if (text === undefined)
    return { diagnostics: [{ code: 'file-not-found', severity: 'error', message: `${file} cannot be read` }] };
  texts.set(file, text);
  return parseSiteDefaults({ name: file, text }, readSchemas(io));
}

function readSchemas(io: Io): ReadonlyMap<string, Schema> {
  const name = join(io.packageRoot, 'playbooks/common/params.yml');
  const declarations = entriesIn(parseYaml({ name, text: readText(io)(name) ?? '' }).value);
  const allowed = declarations.filter(({ key }) => !OF_ONE_CLUSTER.includes(key));
  return new Map(
    allowed.map(({ key, value }) => {
      const schema = mapIn(toJson(value));
      return [key, { ...schema, ...nodeTypes[String(schema.type)] }];
    }),
  );
}

function parseSiteDefaults(source: Source, schemas: ReadonlyMap<string, Schema>): Outcome<SiteDefaults> {
  const { value: root, diagnostics: ofSyntax } = parseYaml(source);
  if (hasErrors(ofSyntax)) return { diagnostics: ofSyntax };
  const diagnostics = [...ofSyntax];
  if (root && root.kind !== 'map' && !isEmpty(root)) {
    const message = 'the defaults must be a map from inputs to values';
    diagnostics.push({ code: 'invalid-input', severity: 'error', message, span: root.span, hint: 'write `keep: 14`' });
  }
  const values: Record<string, Json> = {};
  for (const entry of entriesIn(root)) {
    const { key, value: node } = entry;
    const schema = schemas.get(key);
    if (!schema) {
      diagnostics.push(aboutUnknown(entry, [...schemas.keys()]));
      continue;
    }
    const written = toJson(node);
    const value = typeof written === 'string' ? fromText(schema, written) : written;
    const isRelative = key.endsWith('_dir') && !String(value).startsWith('/');
    const fault = faultOf(schema, value) ?? (isRelative ? 'must be an absolute path' : undefined);
    if (fault === undefined) values[key] = value;
    else
      diagnostics.push({ code: 'invalid-input', severity: 'error', message: `\`${key}\` ${fault}`, span: node.span });
  }
  return { value: { file: source.name, values }, diagnostics };
}

function aboutUnknown({ key, keySpan: span }: Entry, known: readonly string[]): Diagnostic {
  const common = { code: 'unknown-input', severity: 'error', span } as const;
  if (OF_ONE_CLUSTER.includes(key))
    return { ...common, message: `\`${key}\` describes one cluster, and not the site`, hint: 'give it with -e' };
  const hint = didYouMean(key, known) ?? `there are ${known.join(', ')}`;
  return { ...common, message: `there is no common input \`${key}\``, hint };
}
