// A valid file that the schemas of the last release accepted stays accepted.
import { globSync, readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { modules } from '../../src/modules/index.ts';
import { ansibleModules } from '../../src/reference/ansible-reference.ts';

const validatorOf = (name: string) =>
  new Ajv2020().compile(JSON.parse(readFileSync(`schemas/${name}.schema.json`, 'utf8')));
const acceptsPlaybook = validatorOf('playbook');
const acceptsTasks = validatorOf('tasks');

test.each([
  // site/site.yml is left out, because only the schema of its own project has its custom module.
  ['site/{starter,plays/*}.yml', acceptsPlaybook],
  ['site/roles/*/{tasks,handlers}/*.yml', acceptsTasks],
  ['**/*.test.yml', validatorOf('test')],
  ['site/hosts.yml', validatorOf('inventory')],
  ['site/quorate.yml', validatorOf('config')],
  ['site/roles/*/meta/argument_specs.yml', validatorOf('argument-specs')],
])("today's schemas accept the files %s of the last release", (pattern, accepts) => {
  const paths = globSync(`test/compatibility/fixtures/release/${pattern}`);
  expect(paths.length).toBeGreaterThan(0);
  expect(paths.filter(path => !accepts(parse(readFileSync(path, 'utf8'), { merge: true })))).toEqual([]);
});

describe.each([
  ['playbook', acceptsPlaybook],
  ['tasks', acceptsTasks],
])('the schema %s accepts what it cannot check without another file or version', (_name, accepts) => {
  test("a newer parameter of each of Ansible's modules", () => {
    const names = ansibleModules(modules).map(({ name }) => name);
    expect(names.filter(name => !accepts([{ [name]: { added_later: true } }]))).toEqual([]);
  });

  test("each of quorate's modules, with its parameters in the play's module_defaults", () => {
    // The parameters of `set_fact` are the variables that it sets, so it has none to leave out.
    const names = modules.map(({ name }) => name).filter(name => name !== 'set_fact');
    expect(names.filter(name => !accepts([{ [name]: {} }]))).toEqual([]);
  });
});
