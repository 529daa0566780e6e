import { stringify } from 'yaml';
import { Dice } from './dice.ts';

const HOSTS = ['ash', 'birch', 'cedar', 'elm', 'fir', 'oak', 'pine'];
const GROUPS = ['north', 'south', 'west', 'inner'];
/** Each variable is set in a random selection of places. */
const NAMES = [
  'colour',
  'shape',
  'ansible_user',
  'ansible_ssh_user',
  'ansible_host',
  'ansible_ssh_host',
  'ansible_port',
];

export interface Project {
  readonly files: Readonly<Record<string, string>>;
  readonly args: readonly string[];
}

/** Variables whose values name the place. */
function varsAt(dice: Dice, place: string, share = 0.2): Readonly<Record<string, string | number>> {
  const names = NAMES.filter(name => dice.chance(name.startsWith('ansible_') ? share / 2 : share));
  return Object.fromEntries(names.map(name => [name, name === 'ansible_port' ? 2000 + place.length : place]));
}

const pairs = (vars: Readonly<Record<string, string | number>>): readonly string[] =>
  Object.entries(vars).map(([name, value]) => `${name}=${value}`);

function inventoryOf(dice: Dice): string {
  const hostLine = (host: string) => [host, ...pairs(varsAt(dice, `line-${host}`))].join(' ');
  const sections = dice
    .shuffled(GROUPS)
    .flatMap(group => [
      `[${group}]`,
      ...dice.some(HOSTS, 2, 4).map(hostLine),
      `[${group}:vars]`,
      ...pairs(varsAt(dice, `section-${group}`)),
    ]);
  // Below several children, the order of Ansible's grandchildren is that of a Python set.
  return [...dice.some(HOSTS, 0, 2), ...sections, '[both:children]', ...dice.some(GROUPS, 2, 3), ''].join('\n');
}

function patternOf(dice: Dice): string {
  const parts = dice.some(
    [...GROUPS, 'both', 'all', 'north[0]', 'south[1:]', 'both[-1]', '*th', '~(w|i).+', 'ungrouped'],
    1,
    3,
  );
  return [...parts, ...dice.some(['!west', '&both', '!north[0]', '!absent'], 0, 1)].join(',');
}

/** Tasks that print their host and their variables. */
function reports(dice: Dice, label: string): readonly unknown[] {
  const seen =
    "{{ colour | default('-') }} {{ shape | default('-') }} {{ ansible_play_batch | join('+') }} {{ ansible_play_hosts | join('+') }} {{ ansible_play_name }}";
  const once = { ...dice.maybe(0.3, 'run_once', [true]), ...dice.maybe(0.3, 'when', ["'e' in inventory_hostname"]) };
  const login = {
    ...dice.maybe(0.3, 'remote_user', ['keyword']),
    ...dice.maybe(0.2, 'port', [2200]),
    ...dice.maybe(0.2, 'delegate_to', ['{{ groups.west[0] }}']),
  };
  return [
    { raw: 'echo "$REACHED"', register: 'reached', vars: varsAt(dice, 'task'), ...login },
    {
      debug: { msg: `<<${label} {{ inventory_hostname }} {{ reached.stdout | trim }} ${seen}>>` },
      vars: varsAt(dice, 'task'),
      ...once,
    },
  ];
}

function playOf(dice: Dice, number: number): unknown {
  const facts = varsAt(dice, 'fact', 0.1);
  return {
    hosts: patternOf(dice),
    gather_facts: false,
    ...dice.maybe(0.6, 'serial', [1, 2, '50%', [1, 3]]),
    ...dice.maybe(0.3, 'order', ['sorted', 'reverse_inventory']),
    vars: varsAt(dice, 'play'),
    ...dice.maybe(0.4, 'vars_files', [
      ['common.yml'],
      ["{{ 'common' if 'e' in inventory_hostname else 'other' }}.yml"],
    ]),
    roles: dice.chance(0.4) ? [{ role: 'report', ...varsAt(dice, 'parameter') }] : [],
    tasks: [
      ...(Object.keys(facts).length > 0 ? [{ set_fact: facts }] : []),
      { block: reports(dice, `play${number}`), vars: varsAt(dice, 'block') },
      ...(dice.chance(0.4) ? [{ include_tasks: 'report.yml', vars: varsAt(dice, 'include') }] : []),
      {
        debug: {
          msg: "<<groups {{ groups.all | join('+') }} {{ groups.both | join('+') }} {{ play_hosts | join('+') }}>>",
        },
        run_once: true,
      },
    ],
  };
}

/** An inventory, variables in many places and a playbook, all chosen by the seed. Its tasks print lines between `<<` and `>>`. */
export function generatedProject(seed: number): Project {
  const dice = new Dice(seed);
  const yaml = (value: unknown) => stringify(value, { lineWidth: 0, aliasDuplicateObjects: false });
  const varsFile = (path: string) => [`${path}.yml`, yaml(varsAt(dice, path.replaceAll(/[/_]/g, '-')))];
  const varsFiles = [
    ...['common', 'other', 'roles/report/defaults/main', 'roles/report/vars/main'],
    ...['all', ...GROUPS].map(group => `group_vars/${group}`),
    ...HOSTS.map(host => `host_vars/${host}`),
  ];
  const extraVars = pairs(varsAt(dice, 'extra', 0.15)).flatMap(pair => ['-e', pair]);
  return {
    files: {
      ...Object.fromEntries(varsFiles.map(varsFile)),
      'hosts.ini': inventoryOf(dice),
      'ansible.cfg': `[defaults]\nforks = 1\n${dice.chance(0.5) ? 'remote_user = configured\n' : ''}`,
      'report.yml': yaml(reports(dice, 'include')),
      'roles/report/tasks/main.yml': yaml(reports(dice, 'role')),
      'site.yml': yaml([0, 1, 2].map(number => playOf(dice, number))),
    },
    args: [
      'site.yml',
      '-i',
      'hosts.ini',
      ...extraVars,
      ...(dice.chance(0.3) ? ['-u', 'flag'] : []),
      ...(dice.chance(0.3) ? ['-l', 'south,north'] : []),
    ],
  };
}
