import { visibleText } from '../../core/visible.ts';
import { exit, type Io, wantsColour } from '../../io/io.ts';
import { printDiagnostics, refuse } from '../../io/print-diagnostics.ts';
import { didYouMean } from '../../language/hints/did-you-mean.ts';
import { suggestPlaybooks } from '../../language/hints/playbook-names.ts';
import { withoutPrefix } from '../../language/syntax/prefix.ts';
import { playbooksByGroup, shippedPlaybooks } from '../../platforms/shipped-playbooks.ts';
import { withAnsibleModules } from '../../project/ansible/modules.ts';
import { findModules, missingFolders } from '../../project/own-modules.ts';
import { type DocEntry, docEntries, type Kind, kinds, moduleEntry, playbookAt } from '../../reference/doc-entries.ts';
import { renderMarkdown } from '../output/text/markdown.ts';
import { painter } from '../output/text/paint.ts';

export interface DocOptions {
  readonly snippet?: true;
  readonly format: 'terminal' | 'markdown';
  readonly modules?: readonly string[];
}

/**
 * Implements `quorate doc`. Without arguments, it lists all entries. `doc KINDS` (such as `doc filters`) lists the
 * entries of one kind. `doc NAME` prints the reference of all entries with that name or, with `snippet`, only the text
 * to paste. `doc KIND NAME` prints only the entry of that kind. If no entry has the name, it lists the entries that
 * mention the word.
 */
export async function docCommand(
  io: Io,
  first: string | undefined,
  second: string | undefined,
  options: DocOptions,
): Promise<number> {
  const entries = await docEntries(io);
  const listed = entries.filter(entry => !entry.isUnlisted);
  if (first === undefined) return show(io, overview(listed), options);
  const kind = kindOf(first);
  if (second === undefined) {
    const named = await entriesOf(io, entries, first, options);
    if (typeof named === 'number') return named;
    if (named.length > 0) return await printEntries(io, named, options);
    const found = listed.filter(entry => (kind ? entry.kind === kind : mentions(entry, first)));
    if (kind === 'playbook') return show(io, `${playbookList()}\n`, options);
    if (kind) return show(io, listOf(found, kind), options);
    return found.length > 0 ? show(io, searchResults(found, first), options) : unknown(io, listed, first);
  }
  if (!kind) {
    const hint = didYouMean(first, Object.keys(kinds)) ?? `the kinds are ${Object.keys(kinds).join(', ')}`;
    return refuse(io, `${first} is not a kind of entry`, hint);
  }
  const named = await entriesOf(io, entries, second, options);
  if (typeof named === 'number') return named;
  const ofKind = named.filter(entry => entry.kind === kind);
  return ofKind.length > 0 ? await printEntries(io, ofKind, options) : unknown(io, listed, second, kind);
}

/** Implements `quorate run PLAYBOOK --help`. Returns false if there is no such playbook, or it cannot be read. */
export async function showPlaybookHelp(io: Io, command: string, name: string): Promise<boolean> {
  const shipped = (await docEntries(io)).find(entry => entry.kind === 'playbook' && entry.name === name);
  const reference = await (shipped ?? (await playbookAt(io, name)))?.reference();
  if (reference === undefined) return false;
  show(io, `${reference}\n\`quorate ${command} --help\` lists the options.\n`, { format: 'terminal' });
  return true;
}

/** True if a word in the name or the summary of the entry begins with `word`. */
function mentions({ name, summary }: DocEntry, word: string): boolean {
  const words = `${name} ${summary}`.toLowerCase().split(/[^a-z0-9]+/);
  return word.length > 2 && words.some(one => one.startsWith(word.toLowerCase()));
}

function searchResults(found: readonly DocEntry[], word: string): string {
  const lists = [...Map.groupBy(found, ({ kind }) => kind)].map(([kind, entries]) => listOf(entries, kind));
  return [`No entry is called ${word}. These mention it:\n`, ...lists].join('\n');
}

const kindNames = Object.entries(kinds);

/** Returns the kind of reference entry that a singular or plural word names, such as `filter` or `filters`. */
function kindOf(word: string): Kind | undefined {
  const isKind = (name: string): name is Kind => Object.hasOwn(kinds, name);
  return kindNames
    .map(([kind]) => kind)
    .filter(isKind)
    .find(kind => word === kind || word === kinds[kind]);
}

/**
 * Returns all reference entries with this name, including custom modules and a playbook at this path. Returns an exit
 * code if the module or playbook can't be read.
 */
async function entriesOf(
  io: Io,
  entries: readonly DocEntry[],
  name: string,
  { modules: folders = [] }: DocOptions,
): Promise<readonly DocEntry[] | number> {
  const missing = missingFolders(io, folders);
  if (missing.length > 0) {
    await printDiagnostics(io, missing);
    return exit.invalid;
  }
  const named = entries.filter(entry => entry.name === name || entry.aliases.includes(name));
  if (named.some(({ kind }) => kind === 'module')) return named;
  // A custom module takes precedence over an Ansible module of the same name.
  const isAnsibles = named.some(({ kind }) => kind === 'ansible');
  const custom = findModules(io, folders);
  const own = await (isAnsibles ? custom : withAnsibleModules(io, custom))(withoutPrefix(name), 'any.yml');
  if (own && 'why' in own) {
    io.err.write(`quorate: ${own.why}\n  → ${own.hint}\n`);
    return exit.invalid;
  }
  const playbook = /[/.]/.test(name) ? await playbookAt(io, name) : undefined;
  const others = own ? named.filter(({ kind }) => kind !== 'ansible') : named;
  const all = [...(own ? [moduleEntry(own)] : []), ...(playbook ? [playbook] : []), ...others];
  return all.toSorted((a, b) => Number(b.kind === 'playbook') - Number(a.kind === 'playbook'));
}

async function printEntries(io: Io, named: readonly DocEntry[], options: DocOptions): Promise<number> {
  if (options.snippet) {
    const [entry] = named.filter(one => one.snippet);
    if (!entry?.snippet)
      return refuse(io, `${named[0]?.name} has no snippet`, 'only modules and playbooks have snippets');
    const text = await entry.snippet();
    if (text !== undefined) io.out.write(text);
    return text === undefined ? exit.invalid : exit.done;
  }
  const texts: string[] = [];
  for (const entry of named) {
    const text = await entry.reference();
    if (text === undefined) return exit.invalid;
    texts.push(text.trim());
  }
  const [first, ...others] = named;
  if (first?.name === 'test') texts.push(PLAYBOOK_TESTS);
  if (first && others.length > 0) {
    const each = named.map(({ kind }) => `\`quorate doc ${kind} ${first.name}\``).join(', ');
    texts.push(`To show only one: ${each}.`);
  }
  return show(io, `${texts.join('\n\n')}\n`, options);
}

function show(io: Io, markdown: string, { format }: DocOptions): number {
  const isColoured = wantsColour(io.out, io.env);
  const text =
    format === 'markdown'
      ? markdown
      : renderMarkdown(visibleText(markdown), io.out.columns, isColoured ? painter(true) : undefined);
  io.out.write(text);
  return exit.done;
}

function playbookList(): string {
  const groups = playbooksByGroup().map(([title, names]) => {
    const items = itemsOf(names.map(name => ({ name, summary: shippedPlaybooks[name].purpose })));
    return `${title}:\n\n${items}`;
  });
  return ['## Playbooks', ...groups].join('\n\n');
}

/** Lists playbooks, guides and modules with their summaries, and the names of all other entries. */
function overview(entries: readonly DocEntry[]): string {
  const parts = kindNames.map(([kind, plural]) => {
    if (kind === 'playbook') return playbookList();
    const ofKind = entries.filter(entry => entry.kind === kind);
    const hasSummaries = kind === 'module' || kind === 'guide';
    const names = ofKind.map(entry => entry.name).join(', ');
    return `## ${titleOf(plural)}\n\n${hasSummaries ? itemsOf(ofKind) : names}`;
  });
  const next =
    'quorate doc NAME shows an entry, quorate doc filters lists a kind, quorate doc filter NAME shows an entry of that kind; --snippet prints text to paste.';
  return `${[...parts, next].join('\n\n')}\n`;
}

const PLAYBOOK_TESTS = 'This is about expressions. For the tests of playbooks: `quorate doc test-file`.';

const listOf = (entries: readonly DocEntry[], kind: Kind): string =>
  `## ${titleOf(kinds[kind])}\n\n${itemsOf(entries)}\n${kind === 'test' ? `\n${PLAYBOOK_TESTS}\n` : ''}`;

const titleOf = (plural: string): string => `${plural.charAt(0).toUpperCase()}${plural.slice(1)}`;

const itemsOf = (entries: readonly Pick<DocEntry, 'name' | 'summary'>[]): string =>
  entries.map(({ name, summary }) => `- \`${name}\`: ${summary.replaceAll('\n', ' ')}`).join('\n');

/** Reports an unknown name, and suggests a similar one. */
function unknown(io: Io, entries: readonly DocEntry[], name: string, kind?: Kind): number {
  const plain = name.replace(/^ansible\.builtin\./, '');
  if (/[/.]/.test(plain))
    return refuse(io, `there is no file ${name} that can be read`, 'quorate doc lists all entries');
  // Only a limited number of names is compared, and there are many modules of Ansible.
  const known = entries
    .filter(entry => kind === undefined || entry.kind === kind)
    .toSorted((a, b) => Number(a.kind === 'ansible') - Number(b.kind === 'ansible'));
  const playbooks = known.filter(entry => entry.kind === 'playbook').map(entry => entry.name);
  const others = known.filter(entry => entry.kind !== 'playbook').flatMap(entry => [entry.name, ...entry.aliases]);
  const hint = suggestPlaybooks(plain, playbooks) ?? didYouMean(plain, others) ?? 'quorate doc lists all entries';
  return refuse(io, `there is no ${kind ?? 'module, playbook, keyword, filter or finding'} called ${name}`, hint);
}
