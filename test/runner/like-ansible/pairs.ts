// Small playbooks that combine the features of the language: a task with two keywords, in a construct, in a play with
// one more keyword. Each command shows what its task sees, so the list of commands is the playbook's whole behaviour.
import { handler, type Scene, say, type Yaml } from './scene.ts';

const ON_TWO = "inventory_hostname == 'two'";

/** The keywords of the task that is tried. */
const KEYWORDS: Readonly<Record<string, Yaml>> = {
  'fails on two': { failed_when: ON_TWO },
  'fails at first': { raw: '/opt/flaky task-{{ inventory_hostname }}-{{ outer }}{{ item | default("") }}' },
  'changes on two': { changed_when: ON_TWO },
  'skips one': { when: "inventory_hostname != 'one'" },
  run_once: { run_once: true },
  loop: { loop: ['x', 'y'] },
  'empty loop': { loop: [] },
  delegate_to: { delegate_to: 'three' },
  ignore_errors: { ignore_errors: true },
  until: { until: 'result is succeeded', retries: 1, delay: 0 },
  any_errors_fatal: { any_errors_fatal: true },
  check_mode: { check_mode: true },
  vars: { vars: { outer: 'own' } },
};

type Construct = (steps: readonly Yaml[]) => { readonly tasks: readonly Yaml[]; readonly files?: Yaml };

const included =
  (keywords: Yaml): Construct =>
  steps => ({ tasks: [{ include_tasks: 'steps.yml', ...keywords }], files: { 'steps.yml': steps } });

const overOuter = (...loop: string[]): Yaml => ({ loop, loop_control: { loop_var: 'outer' } });

/** The constructs around that task. */
const CONSTRUCTS: Readonly<Record<string, Construct>> = {
  'a play': steps => ({ tasks: steps }),
  'a block with rescue': steps => ({ tasks: [{ block: steps, rescue: [say('rescue')], always: [say('always')] }] }),
  'a block with always': steps => ({ tasks: [{ block: steps, always: [say('always')], vars: { outer: 'block' } }] }),
  rescue: steps => ({ tasks: [{ block: [{ fail: {} }], rescue: steps }] }),
  'an include with when': included({ when: "inventory_hostname != 'three'", vars: { outer: 'given' } }),
  'a looped include': included(overOuter('a', 'b')),
  'an include over each host': included(overOuter('{{ inventory_hostname }}')),
  'an import with when': steps => ({
    tasks: [{ import_tasks: 'steps.yml', when: 'result is not defined' }],
    files: { 'steps.yml': steps },
  }),
  'a looped role': steps => ({
    tasks: [{ include_role: { name: 'inner' }, ...overOuter('a', 'b') }],
    files: { 'roles/inner/tasks/main.yml': steps },
  }),
  'a block before a flush': steps => ({ tasks: [{ block: [...steps, { meta: 'flush_handlers' }] }] }),
};

const PLAYS: Readonly<Record<string, Yaml>> = {
  'serial 2': { serial: 2 },
  'all at once': {},
  force_handlers: { force_handlers: true },
  max_fail_percentage: { max_fail_percentage: 40 },
  'serial 1': { serial: 1 },
  'reverse order': { order: 'reverse_inventory' },
};

const FLAGS = ['changed', 'failed', 'skipped'].map(flag => `{{ '${flag[0]}' if result is ${flag} else '' }}`).join('');
const OUTPUTS = "{{ result.results | default([result]) | map(attribute='stdout', default='') | map('trim') | join }}";

function sceneOf(keywords: readonly string[], construct: string, play: string): Scene {
  const own = Object.assign({}, ...keywords.map(keyword => KEYWORDS[keyword]));
  const task = {
    ...say('task-{{ inventory_hostname }}-{{ outer }}{{ item | default("") }}'),
    register: 'result',
    notify: 'handler',
    ...own,
  };
  const { tasks, files } = CONSTRUCTS[construct]([task, say(`saw-${FLAGS}-${OUTPUTS}`)]);
  const last = say("last-{{ ansible_play_hosts | join(',') }}");
  return {
    name: `${keywords.join(' and ')}, in ${construct}, with ${play}`,
    plays: [{ vars: { outer: '' }, tasks: [...tasks, last], handlers: [handler('handler')], ...PLAYS[play] }],
    files,
    isUnordered: construct.includes('flush'),
  };
}

const [keywords, constructs, plays] = [KEYWORDS, CONSTRUCTS, PLAYS].map(table => Object.keys(table));
const inTurn = (choices: readonly string[], turn: number): string => choices[turn % choices.length];

/** Each keyword in each construct, in batches. */
const single = keywords.flatMap(keyword => constructs.map(construct => sceneOf([keyword], construct, 'serial 2')));

/** Each pair of keywords twice, while the constructs and the plays take turns. */
const double = keywords
  .flatMap((first, index) => keywords.slice(index + 1).map(second => [first, second]))
  .filter(pair => pair.join() !== 'loop,empty loop')
  .flatMap(pair => [pair, pair])
  .map((pair, turn) => sceneOf(pair, inTurn(constructs, turn), inTurn(plays, turn + Math.floor(turn / 10))));

export const pairs: readonly Scene[] = [...single, ...double];
