// The public surface of a build of quorate, as lists of names. Those of the last release are in `fixtures/release`.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isRecord } from '../../src/core/value.ts';
import { alternativesOf, type Schema } from '../../src/language/schemas/schema-walk.ts';

/** The names that each subject offers: `"command run": ["--yes", …]`. */
export type Surface = Readonly<Record<string, readonly string[]>>;

type Entry = readonly [subject: string, offers: readonly string[]];

/** A checkout of quorate: today's, or that of a release. */
export interface Build {
  readonly root: string;
  readonly modules: readonly { readonly name: string; readonly params: unknown; readonly returns: unknown }[];
  /** The names of the builders of `Type`. */
  readonly builders: readonly string[];
  /** Runs the program and returns what it printed. */
  quorate(...words: string[]): Promise<string>;
}

export async function surfaceOf(build: Build): Promise<Surface> {
  const entries: readonly Entry[] = [
    ...(await commands(build, [])),
    ['exit codes', matches(await build.quorate('--help'), /(?:codes:|·)\s(\d+) /g)],
    ...build.modules.flatMap(({ name, params, returns }): Entry[] => [
      [`module ${name}`, fieldsOf(params)],
      [`module ${name} requires`, requiredIn(params)],
      [`module ${name} returns`, fieldsOf(returns)],
    ]),
    ...(await playbooks(build)),
    ...(await vocabulary(build)),
    ['exports of quorate', await exportsOf(build, 'api')],
    ['exports of quorate/testing', await exportsOf(build, 'testing')],
    ['builders of Type', build.builders],
    ...(await documents(build)),
  ];
  return Object.fromEntries(entries.map(([subject, offers]) => [subject, [...new Set(offers)].sort()]));
}

/** Lists the names that `today` has dropped, and the requirements that it has added. Other additions are compatible. */
export function breaksOf(release: Surface, today: Surface): readonly string[] {
  return Object.entries(release).flatMap(([subject, before]) => {
    const now = today[subject];
    if (now === undefined) return [subject];
    const broken = subject.endsWith(' requires')
      ? now.filter(name => !before.includes(name))
      : before.filter(offer => !isOffered(offer, now) && !(subject.endsWith(' returns') && isNowEnum(offer, now)));
    return broken.map(offer => `${subject}: ${offer}`);
  });
}

/** A field that accepts any value, any number or any string still accepts its former values. */
function isOffered(offer: string, now: readonly string[]): boolean {
  const [field] = offer.split(/[:=]/);
  const wider = [offer, `${field}:any`, offer.replace(/:integer$/, ':number')];
  if (offer.startsWith(`${field}=`)) wider.push(`${field}:string`);
  return wider.some(one => now.includes(one));
}

/** A result whose possible words are now listed is still a string for those who read it. */
function isNowEnum(offer: string, now: readonly string[]): boolean {
  const field = offer.replace(/:string$/, '');
  const values = now.filter(one => one.startsWith(`${field}=`)).map(one => one.slice(field.length + 1));
  return values.length > 0 && values.every(value => !/^(?:-?\d.*|true|false|null)$/.test(value));
}

const matches = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].flatMap(match => match[1] ?? []);

async function commands(build: Build, words: readonly string[]): Promise<readonly Entry[]> {
  const help = await build.quorate(...words, '--help');
  // The options are listed under `Options`, or under the headings of their groups.
  const options = help
    .split('\n\n')
    .flatMap(section => section.split(/\n {2}(?=-)/).slice(1))
    .flatMap(text => {
      const flags = matches(text.split(/ {2}|\n/)[0] ?? '', /(?:^|, )(--?[\w-]+)/g);
      const choices = /\(choices:([^)]*?)(?:default:|\))/.exec(text)?.[1] ?? '';
      return [...flags, ...matches(choices, /"([^"]+)"/g).map(choice => `${flags.at(-1)} ${choice}`)];
    });
  const entries: Entry[] = [[['command', 'quorate', ...words].join(' '), options]];
  // The commands are listed under `Commands`, or under the headings of their groups.
  const hasCommands = /^Usage: .*\[command\]/.test(help);
  const lists = help.split('\n\n').filter(part => hasCommands && /^(?!Options|Arguments)[A-Z][\w ]*:\n/.test(part));
  for (const name of matches(lists.join('\n'), /^ {2}([a-z][\w-]*)/gm)) {
    if (name !== 'help') entries.push(...(await commands(build, [...words, name])));
  }
  return entries;
}

const listed = async (build: Build, kind: string): Promise<readonly string[]> =>
  matches(await build.quorate('doc', kind), /^ {2}(\S+)/gm);

async function playbooks(build: Build): Promise<readonly Entry[]> {
  const entries: Entry[] = [];
  for (const name of await listed(build, 'playbooks')) {
    const page = await build.quorate('doc', 'playbook', name, '--format', 'markdown');
    entries.push(
      [`playbook ${name}`, matches(page, /^\| `(\w+)` \|/gm)],
      [`playbook ${name} requires`, matches(page, /^\| `(\w+)` \|.*\| \*\*required\*\* \|/gm)],
    );
  }
  return entries;
}

function vocabulary(build: Build): Promise<readonly Entry[]> {
  const kinds = ['keywords', 'filters', 'tests', 'lookups', 'functions', 'methods', 'codes'];
  return Promise.all(kinds.map(async (kind): Promise<Entry> => [kind, await listed(build, kind)]));
}

/** Includes both values and types. Only the source has the types. */
async function exportsOf({ root }: Build, entry: string): Promise<readonly string[]> {
  const text = await readFile(join(root, 'src', `${entry}.ts`), 'utf8');
  const lists = matches(text, /^export (?:type )?\{([^}]*)\}/gm).flatMap(list => matches(list, /(\w+)\s*(?:,|$)/g));
  return [...lists, ...matches(text, /^export (?:const|function|type|interface) (\w+)/gm)];
}

/** The files that quorate reads and the JSON that it prints, as far as they have a published schema. */
async function documents(build: Build): Promise<readonly Entry[]> {
  const schema = async (name: string): Promise<unknown> => JSON.parse(await build.quorate('schema', name));
  const lines = alternativesOf(await schema('journal')).map((line): Entry => {
    const type = propertiesOf(line).type?.const;
    return [type === undefined ? 'journal header' : `event ${type}`, fieldsOf(line)];
  });
  const rules = propertiesOf(propertiesOf(await schema('config')).rules);
  return [
    ...lines,
    ['quorate.yml', fieldsOf(await schema('config')).filter(field => !field.startsWith('rules.'))],
    ['quorate.yml rules', Object.keys(rules)],
    ['inventory', fieldsOf(await schema('inventory'))],
    ['lint --format json', fieldsOf(await schema('lint'))],
  ];
}

function propertiesOf(schema: unknown): Readonly<Record<string, Schema>> {
  const properties = isRecord(schema) && isRecord(schema.properties) ? Object.entries(schema.properties) : [];
  return Object.fromEntries(properties.flatMap(([name, one]) => (isRecord(one) ? [[name, one]] : [])));
}

const listOf = (value: unknown): readonly unknown[] => [value ?? []].flat();

function requiredIn(schema: unknown): readonly string[] {
  const required = listOf(isRecord(schema) ? schema.required : []).map(String);
  return required.filter(name => propertiesOf(schema)[name]?.default === undefined);
}

/** `path:type` for each type of each field at any depth, `path=value` for each allowed value, and `path default value`. */
function fieldsOf(schema: unknown, path = ''): readonly string[] {
  if (!isRecord(schema) || schema['x-quorate-made']) return [];
  const fallback = schema.default === undefined ? [] : [`${path} default ${JSON.stringify(schema.default)}`];
  const below = (name: string): string => (path === '' ? name : `${path}.${name}`);
  const fields = alternativesOf(schema).flatMap(one => [
    ...(path === '' ? [] : valuesOf(one, path)),
    ...fieldsOf(one.items, `${path}[]`),
    ...Object.values(isRecord(one.patternProperties) ? one.patternProperties : {}).flatMap(value =>
      fieldsOf(value, below('*')),
    ),
    ...Object.entries(propertiesOf(one)).flatMap(([name, property]) =>
      [name, ...listOf(property['x-quorate-aliases'])].flatMap(alias => fieldsOf(property, below(String(alias)))),
    ),
  ]);
  return [...fallback, ...fields];
}

function valuesOf(schema: Schema, path: string): readonly string[] {
  const allowed = listOf(schema.enum ?? schema.const);
  // Codes are a subject of their own.
  if (allowed.length > 0 && !/(^|\.)code$/.test(path)) return allowed.map(value => `${path}=${value}`);
  return listOf(schema.type ?? (allowed.length > 0 ? 'string' : 'any')).map(type => `${path}:${type}`);
}
