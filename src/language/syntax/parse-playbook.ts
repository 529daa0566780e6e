import { type Entry, entry, holdsExpression, isEmpty, type MapNode, type Node } from './document.ts';
import { splitPairs } from './free-form.ts';
import { checkIdentifier } from './identifiers.ts';
import { importPlaybookKeywords, playKeywords, roleEntryKeywords, roleMetaKeywords } from './keywords.ts';
import { parseKeywords } from './parse-keywords.ts';
import { parseSteps } from './parse-steps.ts';
import { type Parser, parseBoolean, parseList, parseTemplate, parseText } from './parse-values.ts';
import { withoutPrefix } from './prefix.ts';
import { parseRoleUse } from './role-use.ts';
import type { PlaybookImport, PlaybookItem, PlaySyntax, RoleEntry, RoleMeta, Section } from './tree.ts';
import { checkKeywords } from './unknown-keywords.ts';

/** Parses a playbook, which is a list of plays and `import_playbook` entries. */
export function parsePlaybook(parser: Parser, node: Node): readonly PlaybookItem[] {
  if (node.kind !== 'list') {
    const hint = node.kind === 'map' ? 'begin the play with "- "' : undefined;
    parser.invalid(node, 'a playbook', 'a list of plays', hint, 'structure');
    return [];
  }
  return node.items.flatMap(item => {
    if (item.kind === 'map') {
      const included = item.entries.find(({ key }) => key === 'include');
      if (included && !item.entries.some(({ key }) => key === 'hosts')) {
        const message = 'only old versions of Ansible can `include` a playbook';
        parser.error('unknown-keyword', included.keySpan, message, {
          hint: 'write `import_playbook`',
          doubt: 'unsupported',
        });
        return [];
      }
      const imported = item.entries.find(({ key }) => withoutPrefix(key) === 'import_playbook');
      return imported ? parseImport(parser, item, imported) : parsePlay(parser, item);
    }
    parser.invalid(item, 'an item of a playbook', 'a play', undefined, 'structure');
    return [];
  });
}

function parseImport(parser: Parser, map: MapNode, { key, value: written }: Entry): PlaybookImport {
  const what = '`import_playbook`';
  const value = withoutPairs(parser, written);
  checkKeywords(parser, map, importPlaybookKeywords, what, other => other === key);
  const values = parseKeywords(parser, map, importPlaybookKeywords);
  if (holdsExpression(value)) return { kind: 'import', ...values, lateFile: parseTemplate(parser, value) };
  const file = parseText(parser, value, what);
  return { kind: 'import', ...values, file };
}

/**
 * Drops variables after the file name with a warning, as in `import_playbook: site.yml port=80`. Ansible ignores them
 * too.
 */
function withoutPairs(parser: Parser, value: Node): Node {
  const { parameters, rest } = value.kind === 'scalar' ? splitPairs(value) : { parameters: [], rest: '' };
  const [first] = parameters;
  if (value.kind !== 'scalar' || !first || rest.trim() === '') return value;
  const message = `\`${first.key}\` has no effect after the name of a playbook`;
  parser.warning('invalid-value', first.keySpan, message, { hint: 'set it in `vars` of the import' });
  return { ...value, value: rest.trim() };
}

/** Renames a play's `user` keyword to `remote_user`, of which it is an alias. */
function withRemoteUser(map: MapNode): MapNode {
  if (!entry(map, 'user') || entry(map, 'remote_user')) return map;
  return { ...map, entries: map.entries.map(one => (one.key === 'user' ? { ...one, key: 'remote_user' } : one)) };
}

function parsePlay(parser: Parser, written: MapNode): PlaySyntax {
  const map = withRemoteUser(written);
  checkKeywords(parser, map, playKeywords, 'a play');
  const play = parseKeywords(parser, map, playKeywords);
  const { handlers } = play.values;
  return {
    kind: 'play',
    ...play,
    sections: (['pre_tasks', 'roles', 'tasks', 'post_tasks'] as const).flatMap((keyword): readonly Section[] => {
      const node = play.values[keyword];
      if (!node || isEmpty(node)) return [];
      const what = `\`${keyword}\``;
      return keyword === 'roles'
        ? [{ kind: 'roles', keyword, node, roles: parseRoleEntries(parser, node, what) }]
        : [{ kind: 'steps', keyword, node, steps: parseSteps(parser, node, what) }];
    }),
    handlers: handlers ? parseSteps(parser, handlers, '`handlers`') : [],
  };
}

function parseRoleEntries(parser: Parser, node: Node, what: string): readonly RoleEntry[] {
  return parseList(parser, node, what, 'a list of roles').flatMap(item => {
    const use = parseRoleUse(parser, item, `an item of ${what}`);
    if (!use) return [];
    const map: MapNode = item.kind === 'map' ? item : { kind: 'map', span: item.span, entries: [] };
    const params = map.entries
      .filter(({ key }) => !Object.hasOwn(roleEntryKeywords, key))
      .filter(({ key, keySpan }) => checkIdentifier(parser, key, keySpan, true))
      .map(({ key, value }) => [key, parseTemplate(parser, value)] as const);
    return [{ node: item, use, ...parseKeywords(parser, map, roleEntryKeywords), params: new Map(params) }];
  });
}

/** Parses a role's `meta/main.yml`. */
export function parseRoleMeta(parser: Parser, node: Node): RoleMeta {
  if (node.kind !== 'map') return { dependencies: [], allowsDuplicates: false };
  checkKeywords(parser, node, roleMetaKeywords, 'meta/main.yml');
  const [dependencies, duplicates, specs] = ['dependencies', 'allow_duplicates', 'argument_specs'].map(
    key => entry(node, key)?.value,
  );
  return {
    dependencies: dependencies ? parseRoleEntries(parser, dependencies, '`dependencies`') : [],
    allowsDuplicates:
      duplicates !== undefined && parseBoolean(parser, duplicates, '`allow_duplicates`')?.value === true,
    argumentSpecs: specs,
  };
}
