// Plain ajv accepts every playbook that the project shows as right, in each dialect of the published schemas.
import { globSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  becomeMethods,
  connectionTypes,
  hostOrders,
  metaActions,
  strategies,
} from '../../src/language/syntax/keywords.ts';
import { pages, textOf } from '../docs/pages.ts';
import { site } from '../support/cli.ts';

const filesLike = (pattern: string) =>
  globSync(pattern).map(name => ({ name, value: parse(readFileSync(name, 'utf8')) }));
const isPlaybook = (value: readonly object[]) => value.some(item => 'hosts' in item || 'import_playbook' in item);

const here = await site();
await here.quorate('new', 'playbook', 'fresh');
await here.quorate('new', 'role', 'fresh');
const created = filesLike(`${here.folder}/{fresh.yml,roles/fresh/{tasks,handlers}/main.yml}`);
const forEditors = async (name: string) => JSON.parse((await here.quorate('schema', name, '--editor')).stdout);
const fromPackage = (name: string) => createRequire(import.meta.url)(`quorate/schemas/${name}.schema.json`);
const dialects = [
  { dialect: 'validators', options: {}, playbook: fromPackage('playbook'), tasks: fromPackage('tasks') },
  {
    dialect: 'editors',
    options: { strict: false },
    playbook: await forEditors('playbook'),
    tasks: await forEditors('tasks'),
  },
];
await here.remove();

// The pages about lint show faulty playbooks, as does the README's add.yml, and keys.yml needs a custom module.
const documented = pages
  .filter(page => !/\blint\b/.test(page))
  .flatMap(name =>
    [...textOf(name).matchAll(/^```yaml\n((?:#.*\n)*- [\s\S]*?)^```/gm)].map(([, yaml]) => ({ name, yaml })),
  )
  .filter(({ yaml }) => /^[- ] hosts:/m.test(yaml) && !/^# (add|keys)\.yml/.test(yaml))
  .map(({ name, yaml }) => ({ name, value: parse(yaml, { logLevel: 'error' }) }));

const allowedValues = [
  ...hostOrders.map(order => ({ hosts: 'all', order })),
  ...strategies.map(strategy => ({ hosts: 'all', strategy })),
  ...[{ hosts: 'all' }, { ping: null }].flatMap(owner => [
    ...connectionTypes.map(connection => ({ ...owner, connection })),
    ...becomeMethods.map(become_method => ({ ...owner, become_method })),
  ]),
  ...metaActions.flatMap(meta => [{ meta }, { hosts: 'all', tasks: [{ meta }] }]),
].map(item => ({ name: JSON.stringify(item), value: [item] }));

describe.each(dialects)('the schemas for $dialect', ({ options, playbook, tasks }) => {
  const [acceptsPlaybook, acceptsTasks] = [playbook, tasks].map(schema => new Ajv2020(options).compile(schema));

  test.each([
    ['the README and the manual', documented],
    ['`quorate new`', created],
    ['the shipped playbooks', filesLike('playbooks/**/*.yml')],
    ['each allowed value of a keyword', allowedValues],
  ])('accept %s', (_, files) => {
    const lists = files.filter(({ value }) => Array.isArray(value));
    const rejected = lists.filter(({ value }) => !(isPlaybook(value) ? acceptsPlaybook : acceptsTasks)(value));
    expect(lists.length).toBeGreaterThan(1);
    expect(rejected.map(({ name }) => name)).toEqual([]);
  });

  test('reject an unknown order', () => expect(acceptsPlaybook([{ hosts: 'all', order: 'leader_first' }])).toBe(false));
});
