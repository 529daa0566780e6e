// Playbooks that are written out, for the cases that `pairs.ts` does not reach.
import { fail, handler, type Scene, say, type Yaml } from './scene.ts';

const ON_ONE = "inventory_hostname == 'one'";
const ON_TWO = "inventory_hostname == 'two'";

const scene = (name: string, tasks: readonly Yaml[], play: Yaml = {}, files: Yaml = {}): Scene => ({
  name,
  plays: [{ tasks, ...play }],
  files,
});

const laterPlay = { tasks: [say('later')] };
const withLaterPlay = ({ plays, ...rest }: Scene): Scene => ({ ...rest, plays: [...plays, laterPlay] });
const notifying = say('change', { notify: 'first' });
const handlers = [handler('first'), handler('second')];
const role = (name: string, parts: Yaml): Yaml =>
  Object.fromEntries(Object.entries(parts).map(([folder, data]) => [`roles/${name}/${folder}/main.yml`, data]));
const json = (expression: string): string => `{{ (${expression}) | to_json | regex_replace('[" ]', '') }}`;

const endings = ['end_host', 'end_batch', 'end_play'].flatMap(meta =>
  [ON_ONE, ON_TWO].map(when =>
    withLaterPlay(
      scene(`${meta} if ${when}, in batches`, [notifying, { meta, when }, say('next')], { serial: 2, handlers }),
    ),
  ),
);

const failures = [
  withLaterPlay(scene('a failed host is left out of later plays', [fail('task', { when: ON_TWO }), say('next')])),
  withLaterPlay(scene('a batch that fails as a whole ends the run', [fail('task', { when: ON_TWO })], { serial: 1 })),
  ...[33, 34].map(max_fail_percentage =>
    withLaterPlay(
      scene(`one of three fails, and ${max_fail_percentage} % may`, [fail('task', { when: ON_TWO }), say('next')], {
        max_fail_percentage,
      }),
    ),
  ),
  scene('exactly the allowed share of a batch fails', [fail('task', { when: ON_TWO }), say('next')], {
    serial: 2,
    max_fail_percentage: 50,
  }),
  scene(
    'a task is exempt from the any_errors_fatal of its play',
    [fail('task', { when: ON_TWO, any_errors_fatal: false }), say('next')],
    { any_errors_fatal: true },
  ),
  {
    name: 'failed hosts keep their places in the batches of a later play',
    plays: [{ tasks: [fail('task', { when: ON_ONE })] }, { serial: 2, tasks: [say('first'), say('second')] }],
  },
  {
    name: 'a batch of failed hosts is passed over',
    plays: [{ tasks: [fail('task', { when: ON_ONE })] }, { serial: 1, tasks: [say('later')] }],
  },
  ...[true, false].map(when =>
    withLaterPlay(
      scene(`clear_host_errors if ${when}`, [fail('task', { when: ON_TWO }), { meta: 'clear_host_errors', when }]),
    ),
  ),
  scene('serial as a list, with a share', [say('first'), say('second')], { serial: [1, '70%'] }),
  scene('a condition of meta that cannot be evaluated', [{ meta: 'end_host', when: '1 / zero' }, say('next')], {
    vars: { zero: 0 },
  }),
];

const blocks = [
  scene('rescue sees the failed task and its result', [
    {
      block: [fail('task', { name: 'Break' })],
      rescue: [
        say('{{ ansible_failed_task.name }}-{{ ansible_failed_task.action }}'),
        say(
          json(
            'ansible_failed_result | dict2items | selectattr("key", "in", ["rc", "changed", "failed"]) | sort(attribute="key") | map(attribute="value") | list',
          ),
        ),
      ],
    },
  ]),
  scene('rescue sees that a failed check has changed nothing', [
    {
      block: [{ fail: { msg: 'why' } }],
      rescue: [
        say(
          '{{ ansible_failed_result.msg }}-{{ ansible_failed_result is changed }}-{{ ansible_failed_result is skipped }}',
        ),
      ],
    },
  ]),
  scene('a failure in rescue goes to the outer rescue, after always', [
    { block: [{ block: [fail('task')], rescue: [fail('inner')], always: [say('always')] }], rescue: [say('outer')] },
    say('next'),
  ]),
  scene(
    'a failure in an inner block without rescue is not fatal if the outer one rescues it',
    [{ block: [{ block: [fail('task', { when: ON_TWO })] }, say('more')], rescue: [say('outer')] }, say('next')],
    { max_fail_percentage: 0 },
  ),
  scene('a failure in always fails the host', [
    { block: [say('task')], always: [fail('always', { when: ON_TWO }), say('more')] },
    say('next'),
  ]),
  scene('the outer rescue sees the failure of the block, if always succeeds', [
    {
      block: [{ block: [fail('task', { name: 'inner' })], always: [say('always')] }],
      rescue: [say('{{ ansible_failed_task.name }}')],
    },
  ]),
  scene('the condition of a block is evaluated again for each task', [
    { when: 'stop is not defined', block: [say('first'), { set_fact: { stop: true }, when: ON_TWO }, say('second')] },
  ]),
];

const handlerScenes = [
  scene(
    'handlers run in their own order, once each',
    [say('a', { notify: 'second' }), say('b', { notify: ['second', 'first'] })],
    { handlers },
  ),
  scene('a handler notifies an earlier one and a later one', [say('change', { notify: 'middle', when: ON_ONE })], {
    handlers: [handler('first'), handler('middle', { notify: ['first', 'last'] }), handler('last')],
  }),
  scene('a failed handler stops the others on its host', [say('change', { notify: ['first', 'second'] })], {
    handlers: [handler('first', { failed_when: ON_TWO }), handler('second')],
  }),
  scene(
    'a handler that is notified again after a flush runs again',
    [notifying, { meta: 'flush_handlers' }, say('again', { notify: 'first', when: ON_TWO })],
    { handlers },
  ),
  scene('a flush with a condition', [notifying, { meta: 'flush_handlers', when: ON_TWO }, say('next')], { handlers }),
  scene(
    'a flush inside a conditional include runs the handlers without that condition and its variables',
    [notifying, { include_tasks: 'flush.yml', vars: { place: 'include' } }, say('next')],
    { vars: { place: 'play' }, handlers: [say('{{ place }}', { name: 'first' })] },
    { 'flush.yml': [{ meta: 'flush_handlers' }] },
  ),
  scene('a handler with run_once', [say('change', { notify: 'first', when: `not ${ON_ONE}` })], {
    handlers: [handler('first', { run_once: true })],
  }),
  scene('each item notifies the handler of its name', [say('{{ item }}', { loop: ['second'], notify: '{{ item }}' })], {
    handlers,
  }),
  scene(
    'a skipped item notifies nothing',
    [say('{{ item }}', { loop: ['first', 'second'], when: "item == 'second'", notify: '{{ item }}' })],
    { handlers },
  ),
  scene('a computed list of handlers', [say('change', { notify: '{{ wanted }}' })], {
    vars: { wanted: ['second', 'first'] },
    handlers,
  }),
  scene('several handlers listen to one topic', [say('change', { notify: 'topic', when: ON_ONE })], {
    handlers: [handler('first', { listen: 'topic' }), handler('other'), handler('second', { listen: 'topic' })],
  }),
  scene(
    'a handler that includes tasks',
    [say('change', { notify: 'first', when: ON_TWO })],
    {
      handlers: [{ name: 'first', include_tasks: 'more.yml' }],
    },
    { 'more.yml': [say('a'), say('b')] },
  ),
  scene('handlers run after pre_tasks, after tasks and after post_tasks', [notifying], {
    hosts: 'one',
    pre_tasks: [say('pre', { notify: 'first' })],
    post_tasks: [say('post', { notify: 'first' })],
    handlers,
  }),
  ...[true, false].map(force_handlers =>
    scene(
      `a host fails after its change, with force_handlers ${force_handlers}`,
      [notifying, fail('task', { when: ON_TWO })],
      {
        force_handlers,
        handlers,
      },
    ),
  ),
];

const includes = [
  scene(
    'hosts with lists of different lengths',
    [{ include_tasks: 'item.yml', loop: `{{ ['a', 'b'] if ${ON_TWO} else ['a'] }}` }],
    {},
    { 'item.yml': [say('{{ item }}')] },
  ),
  scene(
    'the condition of a looped include is evaluated for each item',
    [
      { include_tasks: 'item.yml', loop: ['a', 'b', 'c'], when: "item != 'b'", register: 'all' },
      say(json("all.results | map(attribute='skipped', default=false) | list")),
    ],
    { hosts: 'one' },
    { 'item.yml': [say('{{ item }}')] },
  ),
  scene(
    'the list of a skipped include need not exist',
    [
      { include_tasks: 'item.yml', loop: '{{ lists[inventory_hostname] }}', when: 'inventory_hostname in lists' },
      say('next'),
    ],
    { vars: { lists: { two: ['a'] } } },
    { 'item.yml': [say('{{ item }}')] },
  ),
  scene(
    'the list of an include that is not skipped must exist',
    [{ include_tasks: 'item.yml', loop: '{{ lists[inventory_hostname] }}', when: "item != 'b'" }, say('next')],
    { vars: { lists: { two: ['a'] } } },
    { 'item.yml': [say('{{ item }}')] },
  ),
  scene(
    'the list of an include uses its own vars',
    [{ include_tasks: 'item.yml', loop: '{{ own }}', vars: { own: ['a', 'b'] } }],
    { hosts: 'one' },
    { 'item.yml': [say('{{ item }}')] },
  ),
  scene(
    'the result of an include',
    [
      { include_tasks: 'item.yml', register: 'entered', when: ON_TWO },
      say("{{ entered is skipped }}-{{ entered is changed }}-{{ entered.include | default('none') }}"),
    ],
    {},
    { 'item.yml': [say('inside')] },
  ),
  scene(
    'a skipped include leaves an earlier result alone',
    [say('first', { register: 'result' }), { include_tasks: 'item.yml', when: ON_TWO }, say('{{ result.stdout }}')],
    {},
    { 'item.yml': [say('second', { register: 'result' })] },
  ),
  scene(
    'hosts include the files that their variables name',
    [{ include_tasks: { file: `{{ 'b' if ${ON_TWO} else 'a' }}.yml` } }, say('next')],
    {},
    { 'a.yml': [say('a1'), say('a2')], 'b.yml': [say('b')] },
  ),
  scene(
    'an include whose file is missing is rescued',
    [{ block: [{ include_tasks: '{{ inventory_hostname }}.yml' }, say('more')], rescue: [say('rescue')] }],
    {},
    { 'one.yml': [say('found')], 'three.yml': [say('found')] },
  ),
  scene(
    'the vars of an include are evaluated where they are used',
    [{ include_tasks: 'item.yml', vars: { late: '{{ counter }}' } }],
    { hosts: 'one', vars: { counter: 1 } },
    { 'item.yml': [say('{{ late }}'), { set_fact: { counter: 2 } }, say('{{ late }}')] },
  ),
  scene(
    'the vars of an include beat a fact, and those of an import do not',
    [
      { set_fact: { source: 'fact' } },
      { include_tasks: 'item.yml', vars: { source: 'include' } },
      { import_tasks: 'item.yml', vars: { source: 'import' } },
    ],
    { hosts: 'one' },
    { 'item.yml': [say('{{ source }}')] },
  ),
  scene(
    'the condition of an include is not evaluated again inside it',
    [{ include_tasks: 'item.yml', when: 'stop is not defined' }],
    { hosts: 'one' },
    { 'item.yml': [{ set_fact: { stop: true } }, say('inside')] },
  ),
  scene(
    'an include with run_once',
    [{ include_tasks: 'item.yml', run_once: true }, say('next')],
    { serial: 2 },
    { 'item.yml': [say('inside')] },
  ),
  scene(
    'apply passes keywords to the tasks',
    [{ include_tasks: { file: 'item.yml', apply: { delegate_to: 'three', ignore_errors: true } } }, say('next')],
    { hosts: 'one' },
    { 'item.yml': [fail('inside')] },
  ),
  scene(
    'a fact with run_once in a looped include, in batches',
    [{ include_tasks: 'item.yml', loop: ['a', 'b'] }],
    { serial: 2 },
    { 'item.yml': [{ set_fact: { seen: '{{ item }}-{{ inventory_hostname }}' }, run_once: true }, say('{{ seen }}')] },
  ),
];

const greeter = role('greeter', {
  tasks: [say('greet-{{ whom }}', { notify: 'wave' })],
  handlers: [say('wave-{{ whom }}', { name: 'wave' })],
  defaults: { whom: 'default' },
});

const roles = [
  scene(
    'a role runs once, unless its parameters differ',
    [],
    { hosts: 'one', roles: ['greeter', 'greeter', { role: 'greeter', whom: 'other' }] },
    greeter,
  ),
  scene(
    'a dependency that two roles share runs once',
    [],
    { hosts: 'one', roles: ['a', 'b'] },
    {
      ...role('base', { tasks: [say('base')] }),
      ...role('a', { tasks: [say('a')], meta: { dependencies: ['base'] } }),
      ...role('b', { tasks: [say('b')], meta: { dependencies: ['base'] } }),
    },
  ),
  scene(
    'a dependency that was skipped on a host runs for the next role',
    [],
    { roles: [{ role: 'a', when: ON_TWO }, 'b'] },
    {
      ...role('base', { tasks: [say('base')] }),
      ...role('a', { tasks: [say('a')], meta: { dependencies: ['base'] } }),
      ...role('b', { tasks: [say('b')], meta: { dependencies: ['base'] } }),
    },
  ),
  ...[true, false].map(isPublic =>
    scene(
      `the defaults of an included role, with public ${isPublic}`,
      [{ include_role: { name: 'greeter', public: isPublic } }, say("{{ whom | default('hidden') }}")],
      { hosts: 'one' },
      greeter,
    ),
  ),
  scene(
    'an included role without duplicates',
    [1, 2].map(() => ({ include_role: { name: 'greeter', allow_duplicates: false } })),
    { hosts: 'one' },
    greeter,
  ),
  scene(
    'the handler of an included role sees the vars of the include',
    [{ include_role: { name: 'greeter' }, vars: { whom: 'given' } }],
    { hosts: 'one' },
    greeter,
  ),
];

const loops = [
  scene(
    'an item sees the result of the last item that has run',
    [
      say("{{ item }}-{{ last.stdout | default('none') }}-{{ (last is failed) if last is defined else '' }}", {
        loop: ['a', 'skipped', 'failed', 'b'],
        when: "item != 'skipped'",
        failed_when: "item == 'failed'",
        register: 'last',
      }),
    ],
    { hosts: 'one' },
  ),
  scene(
    'a loop stops at the first item that makes a change',
    [
      say('{{ item }}', {
        loop: ['a', 'b', 'c'],
        when: 'not (found.changed | default(false))',
        changed_when: "item == 'b'",
        register: 'found',
      }),
    ],
    { hosts: 'one' },
  ),
  scene('a loop goes on after a failed item, and then fails its host', [
    say('{{ item }}', { loop: ['a', 'b'], failed_when: `item == 'a' and ${ON_TWO}` }),
    say('next'),
  ]),
  scene(
    'the flags of a loop and of its items',
    [
      say('{{ item }}', {
        loop: ['skipped', 'ok', 'changed', 'failed'],
        when: "item != 'skipped'",
        changed_when: "item == 'changed'",
        failed_when: "item == 'failed'",
        ignore_errors: true,
        register: 'all',
      }),
      say('{{ all is changed }}-{{ all is failed }}-{{ all is skipped }}'),
      ...['changed', 'failed', 'skipped'].map(flag =>
        say(json(`all.results | select('${flag}') | map(attribute='item') | list`)),
      ),
    ],
    { hosts: 'one' },
  ),
  scene(
    'the list of a skipped loop need not exist',
    [say('{{ item }}', { loop: '{{ lists[inventory_hostname] }}', when: 'inventory_hostname in lists' }), say('next')],
    { vars: { lists: { two: ['a'] } } },
  ),
  scene(
    'the position in a loop',
    [
      say('{{ at }}-{{ ansible_loop.last }}-{{ ansible_loop.previtem | default("none") }}', {
        loop: ['a', 'b'],
        loop_control: { index_var: 'at', extended: true },
      }),
    ],
    { hosts: 'one' },
  ),
  scene(
    'each item of set_fact sees the facts of the one before',
    [{ set_fact: { sum: '{{ sum | default(0) | int + item }}' }, loop: [1, 2, 3] }, say('{{ sum }}')],
    { hosts: 'one' },
  ),
  scene(
    'each item is delegated to its own host',
    [say('{{ item }}', { loop: ['three', 'two'], delegate_to: '{{ item }}' })],
    {
      hosts: 'one',
    },
  ),
];

const factsOfAll = json(
  "['one', 'two', 'three'] | map('extract', hostvars) | map(attribute='fact', default='none') | list",
);

const variables = [
  ...[true, false].flatMap(delegate_facts =>
    [true, false].map(run_once =>
      scene(
        `a delegated fact, with delegate_facts ${delegate_facts} and run_once ${run_once}`,
        [
          { set_fact: { fact: '{{ inventory_hostname }}' }, delegate_to: 'three', delegate_facts, run_once },
          say(factsOfAll, { when: ON_ONE }),
        ],
        { hosts: 'one,two' },
      ),
    ),
  ),
  scene('a delegated task sees the variables of its delegate', [
    { set_fact: { fact: 'of-{{ inventory_hostname }}' } },
    say('{{ ansible_delegated_vars.three.fact }}-{{ fact }}', { delegate_to: 'three', when: ON_ONE }),
  ]),
  scene('an empty delegate_to means the host itself', [
    say('task', { delegate_to: `{{ 'three' if ${ON_ONE} else omit }}` }),
  ]),
  scene('run_once by an expression that uses the vars of the task', [
    say('once', { run_once: '{{ shared }}', vars: { shared: true } }),
    say('each', { run_once: '{{ shared }}', vars: { shared: false } }),
  ]),
  scene(
    'included variables beat those of the play, and lose against a fact',
    [
      { include_vars: 'more.yml', register: 'read' },
      say('{{ a }}-{{ b }}-{{ read.ansible_facts.a }}'),
      { set_fact: { a: 'fact' } },
      { include_vars: 'more.yml' },
      say('{{ a }}-{{ b }}'),
    ],
    { hosts: 'one', vars: { a: 'play' } },
    { 'more.yml': { a: 'file', b: '{{ a }}' } },
  ),
  {
    name: 'group_by and add_host change the hosts of later plays, and report a change only once',
    plays: [
      {
        hosts: 'two',
        tasks: [1, 2].flatMap(() => [
          { group_by: { key: 'chosen', parents: ['parent'] }, register: 'grouped' },
          { add_host: { name: 'three', groups: 'chosen', fact: 'added' }, register: 'added' },
          say('{{ grouped is changed }}-{{ added is changed }}'),
        ]),
      },
      { hosts: 'parent', order: 'sorted', tasks: [say("{{ fact | default('none') }}")] },
    ],
  },
];

const retries = [
  scene(
    'until runs out, and the result counts the retries',
    [
      say('task', { until: 'false', retries: 2, delay: 0, register: 'result', ignore_errors: true }),
      say('{{ result.attempts }}-{{ result is failed }}'),
    ],
    { hosts: 'one' },
  ),
  scene(
    'failed_when alone decides after the last attempt',
    [
      say('task', { until: 'false', failed_when: false, retries: 1, delay: 0, register: 'result' }),
      say('{{ result is failed }}'),
    ],
    { hosts: 'one' },
  ),
  scene('until without retries', [say('task', { until: 'false', retries: 0 }), say('next')], { hosts: 'one' }),
  scene(
    'failed_when accepts a failure, and changed_when sees it',
    [
      fail('task', { failed_when: 'result.rc != 3', changed_when: 'result.rc == 0', register: 'result' }),
      say('{{ result is changed }}-{{ result is failed }}-{{ result.failed_when_result }}'),
    ],
    { hosts: 'one' },
  ),
  scene('failed_when sees the verdict of changed_when', [
    say('task', { changed_when: ON_TWO, failed_when: 'result is changed', register: 'result' }),
    say('next'),
  ]),
  scene(
    'a failed command counts as a change, unless changed_when denies it',
    [{}, { changed_when: false }].flatMap(keywords => [
      fail('task', { ...keywords, ignore_errors: true, register: 'result' }),
      say('{{ result is changed }}'),
    ]),
    { hosts: 'one' },
  ),
];

const FATAL = { any_errors_fatal: true };
const failsOnTwo = fail('task', { when: ON_TWO });
const rescued = (block: readonly Yaml[], keywords: Yaml = {}): readonly Yaml[] => [
  { block, rescue: [say('rescue-{{ ansible_failed_task is defined }}')], always: [say('always')], ...keywords },
  say('next'),
];

const fatalFailures = [
  scene('any_errors_fatal sends all hosts to the rescue', rescued([failsOnTwo, say('more')]), FATAL),
  withLaterPlay(scene('a later play after a fatal failure was rescued', rescued([failsOnTwo]), FATAL)),
  scene('any_errors_fatal of a block sends all hosts to its rescue', rescued([failsOnTwo, say('more')], FATAL)),
  scene(
    'any_errors_fatal of a task sends all hosts to the rescue',
    rescued([{ ...failsOnTwo, ...FATAL }, say('more')]),
  ),
  scene('any_errors_fatal rescues only the batch', rescued([failsOnTwo, say('more')]), { ...FATAL, serial: [1, 2] }),
  scene(
    'a task that is exempt from any_errors_fatal is rescued alone, also from an inner block',
    rescued([{ block: [{ ...failsOnTwo, any_errors_fatal: false }, say('inner')] }, say('more')]),
    FATAL,
  ),
  scene(
    'an ignored failure sends no host to the rescue under any_errors_fatal',
    rescued([{ ...failsOnTwo, ignore_errors: true }, say('more')]),
    FATAL,
  ),
  scene(
    'a fatal failure in a rescue sends all hosts to the outer one',
    rescued([{ block: [fail('first', { when: ON_TWO })], rescue: [failsOnTwo, say('more')] }]),
    FATAL,
  ),
  ...Object.entries({
    'that only its host has entered': { when: ON_TWO },
    'with a loop': { loop: ['a', 'b'] },
    'with an item for each host': { loop: ['{{ inventory_hostname }}'] },
  }).map(([how, keywords]) =>
    scene(
      `a fatal failure in an include ${how} sends all hosts to the rescue`,
      rescued([{ include_tasks: 'part.yml', ...keywords }, say('more')], FATAL),
      {},
      { 'part.yml': [say('before'), failsOnTwo, say('after')] },
    ),
  ),
  scene(
    'a fatal failure of a handler sends all hosts to the rescue',
    rescued([notifying, { meta: 'flush_handlers' }, say('more')]),
    {
      ...FATAL,
      handlers: [{ ...failsOnTwo, name: 'first' }],
    },
  ),
];

const seesWipe = (word: string): Yaml => say(`${word}-{{ wipe | default('unset') }}`);
const wipingRoles = {
  ...role('first', {
    meta: { dependencies: ['base'] },
    tasks: [{ ...seesWipe('first'), notify: 'tidy' }],
    handlers: [{ ...seesWipe('handler'), name: 'tidy' }],
  }),
  ...role('base', { tasks: [seesWipe('base')] }),
  ...role('second', { tasks: [seesWipe('second')] }),
};
const WIPE = { vars: { wipe: 'set' } };

const varsOfEntries = [
  scene(
    'the vars of an entry of roles stay with its role, dependency and handler',
    [seesWipe('task')],
    { hosts: 'one', pre_tasks: [seesWipe('before')], roles: [{ role: 'first', ...WIPE }, 'second'] },
    wipingRoles,
  ),
  ...Object.entries({ import_role: {}, include_role: { public: true } }).map(([module, options]) =>
    scene(
      `the vars of ${module} stay with its role, although that is public`,
      [seesWipe('before'), { [module]: { name: 'first', ...options }, ...WIPE }, { import_role: { name: 'second' } }],
      { hosts: 'one' },
      wipingRoles,
    ),
  ),
];

export const scenes: readonly Scene[] = [
  ...endings,
  ...failures,
  ...blocks,
  ...handlerScenes,
  ...includes,
  ...roles,
  ...loops,
  ...variables,
  ...retries,
  ...fatalFailures,
  ...varsOfEntries,
];
