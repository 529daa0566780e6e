// Generates graphs of roles with conditions, tags, parameters, `allow_duplicates`, includes and imports.
import { stringify } from 'yaml';
import { Dice } from './dice.ts';
import type { Project } from './generated-project.ts';

const GRAPHS_IN_A_PROJECT = 5;
const CONDITIONS = ["inventory_hostname == 'left'", ["inventory_hostname == 'left'"], "inventory_hostname == 'right'"];
const TAG_OPTIONS = [[], [], ['--tags', 'red'], ['--skip-tags', 'red'], ['--tags', 'red,untagged']];

const toYaml = (value: unknown) => stringify(value, { lineWidth: 0, aliasDuplicateObjects: false });

function conditionAndTags(dice: Dice) {
  return { ...dice.maybe(0.3, 'when', CONDITIONS), ...dice.maybe(0.25, 'tags', ['red', ['red'], 'yellow']) };
}

/** An item of `roles` or `dependencies`, with its keys in any order. */
function roleEntry(dice: Dice, role: string) {
  const entry = {
    role,
    ...conditionAndTags(dice),
    ...dice.maybe(0.15, 'size', [1, 2]),
    ...dice.maybe(0.1, 'vars', [{ colour: 'green' }, {}]),
    ...dice.maybe(0.15, 'become', [false]),
  };
  return Object.fromEntries(dice.shuffled(Object.entries(entry)));
}

function roleTask(dice: Dice, name: string) {
  const isInclude = dice.chance(0.5);
  // Before ansible-core 2.15, the last `allow_duplicates` that was loaded counts for all uses of a role. So they agree here.
  const duplicates = /[bd]$/.test(name) ? { allow_duplicates: false } : {};
  return {
    [isInclude ? 'include_role' : 'import_role']: { name, ...duplicates, ...dice.maybe(0.25, 'tasks_from', ['other']) },
    ...conditionAndTags(dice),
    ...dice.maybe(0.15, 'vars', [{ colour: 'green' }]),
    ...dice.maybe(isInclude ? 0.15 : 0, 'loop', [[1, 2]]),
  };
}

/** The files of a role, which uses only the roles `below` it. */
function roleFiles(dice: Dice, graph: string, role: string, below: readonly string[]) {
  const report = (file: string) => ({
    debug: { msg: `<<${graph} {{ inventory_hostname }}: ${role}/${file}>>` },
    ...conditionAndTags(dice),
  });
  const main = [
    ...(dice.chance(0.8) ? [report('main')] : []),
    ...(dice.chance(0.2) ? [{ include_tasks: 'other.yml', ...conditionAndTags(dice) }] : []),
    ...(dice.chance(0.3) ? dice.some(below, 1, 1).map(name => roleTask(dice, name)) : []),
  ];
  const meta = {
    dependencies: dice.some(below, 0, 2).map(name => roleEntry(dice, name)),
    ...dice.maybe(0.2, 'allow_duplicates', [true]),
  };
  return [
    [`roles/${role}/tasks/main.yml`, toYaml(main)],
    [`roles/${role}/tasks/other.yml`, toYaml([report('other')])],
    [`roles/${role}/meta/main.yml`, toYaml(meta)],
  ];
}

function graphOfRoles(dice: Dice, name: string) {
  const roles = ['a', 'b', 'c', 'd'].map(letter => `${name}_${letter}`);
  const withRepeats = [...roles, ...roles];
  const play = {
    hosts: 'all',
    gather_facts: false,
    roles: dice.some(withRepeats, 1, 4).map(role => roleEntry(dice, role)),
    tasks: dice.some(withRepeats, 0, 3).map(role => roleTask(dice, role)),
  };
  return { play, files: roles.flatMap((role, index) => roleFiles(dice, name, role, roles.slice(index + 1))) };
}

/** A project with one play for each graph. A task that runs prints `<<GRAPH HOST: ROLE/FILE>>`. */
export function generatedRoles(seed: number): Project {
  const dice = new Dice(seed);
  const graphs = Array.from({ length: GRAPHS_IN_A_PROJECT }, (_, index) => graphOfRoles(dice, `graph${index}`));
  return {
    files: {
      ...Object.fromEntries(graphs.flatMap(({ files }) => files)),
      'hosts.ini': 'left ansible_connection=local\nright ansible_connection=local\n',
      'site.yml': toYaml(graphs.map(({ play }) => play)),
    },
    args: ['site.yml', '-i', 'hosts.ini', ...dice.some(TAG_OPTIONS, 1, 1).flat()],
  };
}
