import { readdirSync } from 'node:fs';
import { basename, dirname, join, parse, relative, resolve } from 'node:path';
import { orUndefined } from '../core/limits/or-undefined.ts';
import type { Io } from '../io/io.ts';
import { certainCorrection } from '../language/hints/did-you-mean.ts';
import { commentsOf } from '../lint/comments.ts';
import type { Project } from '../lint/severity/project.ts';
import { isIgnoredByGit } from './repository.ts';
import type { LintTree } from './tree.ts';

/** Limits for searching a project. If they are exceeded, lint merely has less evidence to work with. */
const MAX_ENTRIES = 100_000;
const MAX_CHARACTERS = 50_000_000;
const MAX_QUESTIONS_TO_GIT = 100;

const YAML = /\.ya?ml$/;
const TEMPLATE = /\.j2$|\/templates\//;
const INVENTORY = /\.ini$|\/(?:group_vars|host_vars|inventory|inventories)\/|\/(?:hosts|inventory)[^/]*$/;
const SCRIPT_OR_DOCUMENT =
  /\.(?:md|rst|sh|tf|tpl|cfg|example|sample|dist)$|\/(?:Makefile|[Jj]ustfile|Vagrantfile|Dockerfile)$/;
const PLUGIN = /(?:plugins|library|modules)\/.*\.py$/;
const DEPENDENCIES = /\/(?:[^/]{0,99}(?:requirements|galaxy)[^/]{0,99}\.ya?ml|\.gitmodules|Ansiblefile)$/;
const OF_ANSIBLE = /\/(?:ansible\.cfg|\.ansible-lint(?:\.ya?ml)?|molecule|(?:galaxy|requirements|meta\/main)\.ya?ml)$/;
const NAMES_OF_ANSIBLE = ['ansible-playbook', 'ansible', 'Ansible'];
const SAMPLE = /[._-](?:example|sample|dist|default|template|tmpl)\b|^(?:example|sample|default)[._-]/gi;

/**
 * Matches a likely variable definition: a key at the start of a line (even if commented out), a key with an underscore
 * anywhere, or `name=value`.
 */
const DEFINITION = /^(?:# ?)?(\w{1,99}):|(?<![\w.])([a-z]\w{0,49}_\w{1,99})["']?:|(?<![\w.])(\w{1,99}) ?=(?!=)/gim;
const REGISTRATION = /\b(?:register|loop_var|index_var): {1,9}["']?(\w+)/g;

/**
 * Returns a lazy view of the project in the folders that lint may read. Files are read only when a finding needs them.
 */
export function projectIn(io: Io, tree: LintTree, readFile: (path: string) => string | undefined): Project {
  const paths = once(() => tree.roots.flatMap(root => [root, ...pathsBelow(root)]));
  const byName = once(() => Map.groupBy(paths(), path => basename(path)));
  let budget = MAX_CHARACTERS;
  function* textsOf(...kinds: readonly RegExp[]): Generator<string> {
    for (const path of paths()) {
      const text = budget > 0 && kinds.some(kind => kind.test(path)) ? readFile(path) : undefined;
      if (text === undefined) continue;
      budget -= text.length;
      yield text;
    }
  }
  const samples = once(() => new Set([...byName().keys()].map(name => name.replaceAll(SAMPLE, ''))));
  const words = once(() => matchesIn(textsOf(SCRIPT_OR_DOCUMENT, DEPENDENCIES), /(\w(?:[\w.-]{0,99}\w)?)/g));
  const pluginFiles = once(() => new Set(paths().flatMap(path => (PLUGIN.test(path) ? parse(path).name : []))));
  const pluginWords = once(() => matchesIn(textsOf(PLUGIN), /["'](\w+)["']|\bdef (\w+)/g));
  const defined = once(() => matchesIn(textsOf(YAML, INVENTORY, SCRIPT_OR_DOCUMENT), DEFINITION));
  const definedByLength = once(() => Map.groupBy(defined(), name => name.length));
  const repeated = once(() =>
    repeatedWordsIn(textsOf(YAML, TEMPLATE, SCRIPT_OR_DOCUMENT).map(withoutDisabledRegisters)),
  );
  const ofHosts = once(() => matchesIn(textsOf(INVENTORY), /(?<!\w)(\w{1,99}):/g));
  const assigned = once(() =>
    matchesIn(textsOf(INVENTORY, SCRIPT_OR_DOCUMENT, /\/\.?[\w-]*ci\.ya?ml$/), /(?<![\w.])(\w{1,99}) ?=(?!=)/g),
  );
  const registered = once(() => matchesIn(textsOf(YAML).map(withoutDisabledRegisters), REGISTRATION));
  const ignored = new Map<string, boolean>();
  const isIgnored = (name: string, from: string): boolean => {
    const folder = dirname(resolve(io.cwd, from));
    const key = join(folder, name);
    if (!ignored.has(key) && ignored.size < MAX_QUESTIONS_TO_GIT) ignored.set(key, isIgnoredByGit(io, folder, name));
    return ignored.get(key) === true;
  };
  return {
    isForAnsible: once(
      () =>
        paths().some(path => OF_ANSIBLE.test(path)) ||
        (NAMES_OF_ANSIBLE.some(name => words().has(name)) && !words().has('quorate')) ||
        textsOf(YAML).some(text => text.includes('ansible.builtin.')),
    ),
    isRole: once(() => tree.roots.some(root => paths().includes(join(root, 'tasks/main.yml')))),
    hasPath: path => (byName().get(basename(path)) ?? []).some(whole => whole.endsWith(`/${path}`)),
    expectsFile: (name, from) =>
      (samples().has(basename(name)) && !byName().has(basename(name))) || isIgnored(name, from),
    mentions: word => words().has(word),
    hasDependencies: once(
      () =>
        paths().some(path => DEPENDENCIES.test(path)) ||
        textsOf(/\/ansible\.cfg$/).some(text =>
          /^(?:roles_path|collections_paths?|library) *=.*[=: ][~/$]/m.test(text),
        ) ||
        textsOf(YAML).some(text => /^[ -]{0,9}collections:/m.test(text)),
    ),
    implements: name => pluginFiles().has(name) || pluginWords().has(name),
    defines: variable => defined().has(variable) || ofHosts().has(variable),
    supplies: variable => ofHosts().has(variable) || assigned().has(variable),
    definesSimilar: variable => {
      const candidates = [-1, 0, 1].flatMap(more => definedByLength().get(variable.length + more) ?? []);
      return certainCorrection(variable, candidates) !== undefined;
    },
    repeats: word => repeated().has(word),
    registers: variable => registered().has(variable),
  };
}

/** Returns a function that lists the project's files galaxy.yml. It searches only when it is first called. */
export function galaxyFilesIn(io: Io, tree: LintTree): () => readonly string[] {
  return once(() => {
    const found = tree.roots.flatMap(pathsBelow).filter(path => basename(path) === 'galaxy.yml');
    return found.map(path => relative(io.cwd, path)).toSorted();
  });
}

/** Lists files and folders, without following links or entering hidden folders. */
function pathsBelow(root: string): readonly string[] {
  const paths: string[] = [];
  const folders = [root];
  for (const folder of folders) {
    if (paths.length > MAX_ENTRIES) break;
    for (const entry of orUndefined(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
      const path = join(folder, entry.name);
      if (!entry.isFIFO() && !entry.isSocket()) paths.push(path);
      if (entry.isDirectory() && !entry.name.startsWith('.') && entry.name !== 'node_modules') folders.push(path);
    }
  }
  return paths;
}

/** Removes the comments that contain a `register` or the like, because they neither set nor use a variable. */
function withoutDisabledRegisters(text: string): string {
  const hasRegister = (line: string): boolean => line.includes('#') && line.search(REGISTRATION) >= 0;
  // Most files need no lexer.
  if (!text.split('\n').some(hasRegister)) return text;
  const disabled = commentsOf({ name: '', text }).filter(comment => hasRegister(comment.text));
  const ends = [0, ...disabled.map(comment => comment.start + comment.text.length)];
  return ends.map((end, index) => text.slice(end, disabled[index]?.start)).join('');
}

/** Collects the strings that the pattern's groups capture in the given texts. */
function matchesIn(texts: Iterable<string>, pattern: RegExp): ReadonlySet<string> {
  const found = new Set<string>();
  for (const text of texts) {
    for (const [, ...groups] of text.matchAll(pattern)) found.add(groups.join(''));
  }
  return found;
}

function repeatedWordsIn(texts: Iterable<string>): ReadonlySet<string> {
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const text of texts) {
    for (const [word] of text.matchAll(/\w+/g)) {
      if (seen.has(word)) repeated.add(word);
      else seen.add(word);
    }
  }
  return repeated;
}

function once<T extends object | boolean>(compute: () => T): () => T {
  let value: T | undefined;
  return () => {
    value ??= compute();
    return value;
  };
}
