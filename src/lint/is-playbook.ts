import leven from 'leven';
import { isAnsibleModule } from '../language/analysis/modules/ansible-modules.ts';
import { certainCorrection } from '../language/hints/did-you-mean.ts';
import { entry, type MapNode, type Node } from '../language/syntax/document.ts';
import { playKeywords, taskKeywords } from '../language/syntax/keywords.ts';
import { withoutPrefix } from '../language/syntax/prefix.ts';
import { isEncrypted, otherEncryptionOf } from '../language/syntax/vault.ts';

/** A YAML file found in a folder. */
export interface FoundFile {
  readonly path: string;
  readonly text: string;
  /** The root node. Undefined if the file is empty or not valid YAML. */
  readonly node?: Node | undefined;
}

/** These patterns match the paths at which roles and projects keep variables and tasks. */
const OF_VARS = /(?:^|\/)(?:(?:group_vars|host_vars|vars|defaults)\/|meta\/argument_specs\.ya?ml$)/;
const OF_TASKS = /(?:^|\/)(?:tasks|handlers)\//;

/**
 * True for a file of Molecule. Its playbooks depend on containers that Molecule creates and on roles that Molecule
 * locates.
 */
export const isOfMolecule = (path: string): boolean => /(?:^|\/)molecule\//.test(path);

const plays = ['hosts', 'import_playbook'];
const IMPORT = 'import_playbook:';
const sections = ['tasks', 'pre_tasks', 'post_tasks', 'handlers', 'roles'];
const steps = [
  'block',
  'include_tasks',
  'import_tasks',
  'include_procedure',
  'include_role',
  'import_role',
  'include',
  'meta',
  'action',
  'local_action',
];

/**
 * Decides whether a YAML file in a linted folder is for quorate: a playbook, a tasks file, a part of a role, an
 * inventory, or its variables. Kubernetes manifests, Helm charts, Galaxy requirements, CI workflows and other YAML are
 * not. `modules` are the names of all known modules.
 */
export function isPlaybookFile(file: FoundFile, modules: Iterable<string>): boolean {
  const { path, text, node } = file;
  if (isOfMolecule(path)) return false;
  if (isEncrypted(text) || otherEncryptionOf(text) !== undefined) return false;
  const names = new Set(modules);
  const content = text.replaceAll(/^(?:[ \t]*#|---).*$/gm, '').trimStart();
  if (startsWithPlay(content)) return true;
  if (!node) return isBrokenPlaybook(path, content, names);
  if (node.kind === 'scalar') return false;
  if (node.kind === 'list') {
    const items = node.items.filter(item => item.kind === 'map');
    if (OF_TASKS.test(path) && items.length > 0) return true;
    return items.some(item => isPlay(item, names) || isTask(item, names));
  }
  if (entry(node, 'apiVersion') && entry(node, 'kind')) return false;
  if (OF_VARS.test(path) || isPlayWithoutDash(node, names)) return true;
  return node.entries.length > 0 && node.entries.every(({ value }) => isGroup(value)) && isInventory(node);
}

const keysOf = (map: MapNode): readonly string[] => map.entries.map(({ key }) => withoutPrefix(key));

/** True if the key is one of the words, or a misspelling of one. */
const resembles = (key: string, words: readonly string[]): boolean =>
  words.includes(key) || certainCorrection(key, words) !== undefined;

const isModule = (name: string, modules: ReadonlySet<string>): boolean =>
  steps.includes(name) || modules.has(name) || isAnsibleModule(name);

/**
 * True if the text starts with an `import_playbook` or a flow-style play. It checks the raw text, because a typo can
 * turn such a single line into any kind of YAML value.
 */
function startsWithPlay(content: string): boolean {
  const [line = ''] = content.slice(0, 1000).split('\n');
  const start = content.replace(/^\W*/, '').slice(0, IMPORT.length);
  const fromHosts = /\bhosts:.*/.exec(line)?.[0] ?? '';
  return line.includes(IMPORT) || leven(start, IMPORT) <= 3 || /\b(?:tasks|roles):/.test(fromHosts);
}

/** True if a list item is a play, even if `hosts` is missing or misspelled. */
function isPlay(map: MapNode, modules: ReadonlySet<string>): boolean {
  const keys = keysOf(map);
  if (keys.some(key => plays.includes(key)) || hasTasks(map, modules)) return true;
  const foreign = keys.filter(key => !resembles(key.replace(/\W/g, ''), Object.keys(playKeywords)));
  return keys.some(key => sections.includes(key)) && foreign.length === 0;
}

/**
 * Detects a play that lacks its leading dash. This is stricter than `isPlay`, because other tools also use top-level
 * `tasks` and `roles`.
 */
function isPlayWithoutDash(map: MapNode, modules: ReadonlySet<string>): boolean {
  const keys = keysOf(map);
  // A colon after `---` makes the plays the value of a key.
  if (keys.length === 1 && /^-+$/.test(keys.join())) return true;
  if (!keys.some(key => sections.includes(key))) return false;
  const { source, start } = map.span;
  const isIndented = source.text[start - 1] === ' ';
  const hasOnlyKeywords = keys.every(key => Object.hasOwn(playKeywords, key));
  return keys.includes('hosts') || (hasOnlyKeywords && (isIndented || hasTasks(map, modules)));
}

function hasTasks(map: MapNode, modules: ReadonlySet<string>): boolean {
  const lists = map.entries.filter(({ key }) => sections.includes(key)).map(({ value }) => value);
  return lists.some(
    list => list.kind === 'list' && list.items.some(item => item.kind === 'map' && isTask(item, modules)),
  );
}

/** True for a map with exactly one module, possibly misspelt, and otherwise only keywords. */
function isTask(map: MapNode, modules: ReadonlySet<string>): boolean {
  const isKeyword = (key: string): boolean => key.startsWith('with_') || resembles(key, Object.keys(taskKeywords));
  const [name, second] = keysOf(map).filter(key => modules.has(key) || !isKeyword(key));
  if (name === undefined || second !== undefined) return false;
  return isModule(name, modules) || certainCorrection(name, modules) !== undefined;
}

/** Matches a Kubernetes manifest, or a line with a Go template statement, as in a Helm chart. */
const OF_KUBERNETES = /^(?:apiVersion|kind):|^ *\{\{-? *(?:\.|\/\*|(?:if|end|include|range|with|template|define)\b)/m;

/** True for invalid YAML that may have been meant for quorate, so that its author learns of the error. */
function isBrokenPlaybook(path: string, content: string, modules: ReadonlySet<string>): boolean {
  // A template need not be valid YAML before it is rendered.
  if (/(?:^|\/)templates\//.test(path) && !OF_TASKS.test(path)) return false;
  const words = [...content.matchAll(/(?:^[ \t-]*|[{,] *)([\w.]+)/gm)].map(([, word = '']) => withoutPrefix(word));
  const isList = /^[-[]/.test(content);
  const hasSection = words.some(word => sections.includes(word));
  if (isList && (hasSection || words.some(word => plays.includes(word)))) return true;
  if (content === '' || OF_KUBERNETES.test(content)) return false;
  // Some projects render their files of variables with Jinja before they read them.
  if (OF_VARS.test(path)) return !/^\{%/m.test(content);
  if (OF_TASKS.test(path)) return true;
  const hasModule = words.some(word => isModule(word, modules));
  if (isList) return hasModule;
  // A file with Jinja statements is probably a template for another program's configuration, which may have a `hosts`
  // key too.
  if (/^ {0,200}\{%/m.test(content)) return false;
  // These keys suggest a play whose first line is damaged, or an inventory.
  return /^ {1,4}(?:hosts|(?:pre_|post_)?tasks|roles):|^[^\w\n\r\u2028\u2029]*(?:hosts|import_playbook)\b/m.test(
    content,
  );
}

const isGroup = (node: Node): boolean =>
  node.kind === 'scalar'
    ? node.value === null
    : node.kind === 'map' &&
      node.entries.every(({ key, value }) => ['hosts', 'children', 'vars'].includes(key) && value.kind !== 'list');

/** True if the YAML looks like an inventory, which is a map of groups, whereas a playbook is a list. */
export function isInventory(node: Node): boolean {
  if (node.kind !== 'map') return false;
  return node.entries.some(
    ({ value }) => value.kind === 'map' && !!(entry(value, 'hosts') ?? entry(value, 'children')),
  );
}

/** True for a map that is neither an inventory nor a play that lacks its dash. */
export function isMapOfVars(node: Node): boolean {
  if (node.kind !== 'map' || isInventory(node)) return false;
  return !keysOf(node).some(key => plays.includes(key) || sections.includes(key) || /^-+$/.test(key));
}

/**
 * True for a requirements file of `ansible-galaxy`. The content is checked too, because a playbook or tasks file can
 * have the same name.
 */
export function isGalaxyRequirements(path: string, node: Node): boolean {
  if (!/(?:^|\/)requirements\.ya?ml$/.test(path) || node.kind === 'scalar') return false;
  if (node.kind === 'map') return keysOf(node).every(key => ['roles', 'collections'].includes(key));
  const isOfRole = (key: string): boolean => ['name', 'src', 'scm', 'version'].includes(key);
  return node.items.every(item => (item.kind === 'map' ? keysOf(item).every(isOfRole) : item.kind === 'scalar'));
}
