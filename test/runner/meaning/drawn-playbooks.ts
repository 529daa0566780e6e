// Draws small playbooks from the words of the language. Each value that `no_log` must hide contains SECRET, and the name
// of each step that it covers begins with HIDDEN.
import * as fc from 'fast-check';
import { blockKeywords, includeKeywords, type Keywords, metaActions } from '../../../src/language/syntax/keywords.ts';

export const SECRET = 'value-';
export const HIDDEN = 'hidden';

type Yaml = Record<string, unknown>;

/** The parts from which a row of a table builds its YAML. */
interface Parts {
  /** The step's ID, which is also the name of its register. */
  readonly id: string;
  /** A condition on an earlier result. */
  readonly condition: string;
  /** A string with the step's ID, its host, its item, and sometimes an earlier result. */
  readonly text: string;
  readonly items: readonly string[];
  oneOf<T>(...choices: T[]): T;
}

interface GroupParts extends Parts {
  /** Returns the next list of inner steps. */
  steps(): Yaml[];
  /** Writes these steps, or else the next list of inner ones, to a file, and returns its name. */
  file(content?: Yaml[]): string;
  role(): string;
  /** The name of the scheduler that the step pauses. Hosts that enter an include separately each have their own. */
  readonly scheduler: string;
}

const path = ({ oneOf }: Parts): string => `/srv/{{ inventory_hostname }}/${oneOf('a', 'b')}`;

const take = (id: string, item: string): Yaml => ({ command: `/opt/take ${id} {{ inventory_hostname }} ${item}` });

/** A step whose order matters. `order.ts` says what each verb needs. */
const ordered = (verb: string, id: string, keywords: Yaml = {}): Yaml => ({
  name: verb,
  command: `/opt/${verb} ${id} {{ inventory_hostname }}`,
  ...keywords,
});

const ONCE = { run_once: true };
const ONCE_ELSEWHERE = { run_once: true, delegate_to: 'three' };

const TASKS = {
  change: ({ text }) => ({ command: `/opt/change ${text}` }),
  brokenChange: ({ text, oneOf }) => ({ command: `/opt/broken ${text}`, ignore_errors: oneOf(true, true, false) }),
  retriedChange: ({ id, text }) => ({ command: `/opt/flaky ${text}`, until: `${id} is succeeded`, retries: 2 }),
  readingCommand: parts => ({ command: `cat ${path(parts)}`, changed_when: false }),
  write: parts => ({ write: { path: path(parts), text: parts.text } }),
  read: parts => ({ read: { path: path(parts) } }),
  list: () => ({ command: '/opt/list', changed_when: false }),
  take: ({ id, oneOf }) => take(id, SECRET + oneOf('x', 'y')),
  question: ({ id, oneOf }) => ({ pause: { prompt: id, ...oneOf({}, {}, { confirm: true }, { unattended: 'no' }) } }),
  wait: () => ({ pause: { seconds: 1 } }),
  fact: ({ text }) => ({ set_fact: { fact: text } }),
  password: () => ({ set_fact: { fact: `${SECRET}{{ lookup('password', '/dev/null length=12 chars=digits') }}!` } }),
  includeVars: () => ({ include_vars: 'settings.yml' }),
  debug: ({ text }) => ({ debug: { msg: text } }),
  assert: ({ condition, text }) => ({ assert: { that: condition, fail_msg: text } }),
  fail: ({ condition, text }) => ({ fail: { msg: text }, when: condition }),
  addHost: ({ id }) => ({ add_host: { name: 'three', groups: 'chosen', setting: `${SECRET}${id}` } }),
  groupBy: () => ({ group_by: { key: 'chosen' } }),
  stats: ({ text }) => ({ set_stats: { data: { text } } }),
  validate: () => ({ validate_argument_spec: { argument_spec: { setting: { type: 'str' } } } }),
} satisfies Record<string, (parts: Parts) => Yaml>;

const GROUPS = {
  block: ({ steps }) => ({ block: steps() }),
  rescue: ({ id, text, steps }) => ({
    block: [...steps(), { command: `/opt/broken ${text}` }],
    rescue: [{ command: `/opt/change ${id}-rescue {{ ansible_failed_result.rc | default(0) }}` }, ...steps()],
  }),
  always: ({ steps }) => ({ block: steps(), always: steps() }),
  drain: ({ id, steps, oneOf }) => {
    const [drain, patch, undrain] = ['drain', 'patch', 'undrain'].map(verb => ordered(verb, id));
    const [body, always] = [[...steps(), patch], [undrain]];
    return oneOf<Yaml>({ block: [drain, ...body], always }, { block: [drain, { block: body, always }] });
  },
  window: ({ scheduler, steps, oneOf }) => {
    const once = oneOf(ONCE, ONCE_ELSEWHERE);
    const [pause, release] = ['pause', 'release'].map(verb => ordered(verb, scheduler, once));
    return { block: [pause, ...steps(), ordered('work', scheduler), release] };
  },
  roster: ({ id, steps, file, oneOf }) => {
    const publish = oneOf(
      () => ordered('publish', id, ONCE),
      () => ordered('publish', id, ONCE_ELSEWHERE),
      () => ({ include_tasks: file([ordered('publish', id)]), ...ONCE }),
    );
    return { block: [...steps(), ordered('enrol', id), publish()] };
  },
  notifiedRoster: ({ steps }) => ({ block: [...steps(), ordered('enrol', 'handler', { notify: 'publish' })] }),
  gate: ({ id, oneOf }) => {
    const isOpen = `${id}.rc | default(0) == 0`;
    const check = oneOf<Yaml>(
      { assert: { that: isOpen } },
      { assert: { that: 'is_open' }, vars: { is_open: `{{ ${isOpen} }}` } },
      { fail: { msg: 'closed' }, when: `not (${isOpen})` },
    );
    return { block: [ordered('probe', id, { changed_when: false, failed_when: false, register: id }), check] };
  },
  rollback: ({ id, text, steps }) => ({
    block: [...steps(), { command: `/opt/change ${text}` }],
    rescue: [{ command: `/opt/change ${id}-rollback` }, { fail: { msg: 'rolled back' } }],
  }),
  rotation: ({ id, steps }) => ({
    block: [
      { command: '/opt/list', changed_when: false, register: id },
      take(id, `${SECRET}z`),
      ...steps(),
      { command: `/opt/change ${id}-after {{ inventory_hostname }} {{ ${id}.stdout_lines | default([]) | length }}` },
    ],
  }),
  shrinkingList: ({ id, file, oneOf }) => {
    const [loop, task] = ["{{ query('lines', inventory_hostname) }}", take(id, '{{ item }}')];
    return { block: [oneOf(true, false) ? { ...task, loop } : { include_tasks: file([task]), loop }] };
  },
  undo: ({ id, steps }) => ({ block: steps(), undo: [{ command: `/opt/change ${id}-undo` }] }),
  includeTasks: ({ file, oneOf }) => ({
    include_tasks: {
      file: file(),
      ...oneOf({}, {}, { apply: { throttle: 1 } }, { play_on: '{{ inventory_hostname }}' }),
    },
  }),
  importTasks: ({ file }) => ({ import_tasks: file() }),
  includeRole: ({ role, oneOf }) => ({ include_role: { name: role(), public: oneOf(true, false) } }),
  importRole: ({ role, oneOf }) => ({ import_role: { name: role(), allow_duplicates: oneOf(true, false) } }),
} satisfies Record<string, (parts: GroupParts) => Yaml>;

const KEYWORDS = {
  when: ({ condition }) => ({ when: condition }),
  loop: ({ items, oneOf }) => ({
    loop: items,
    loop_control: oneOf({}, { label: 'at {{ item }}' }, { index_var: 'index', pause: 1 }, { extended: true }),
  }),
  break_when: ({ items, condition }) => ({ loop: items, loop_control: { break_when: condition } }),
  notify: ({ oneOf }) => ({ notify: oneOf('first', 'second') }),
  run_once: () => ({ run_once: true }),
  delegate_to: ({ oneOf }) => ({ delegate_to: 'two', delegate_facts: oneOf(true, false) }),
  ignore_errors: ({ condition, oneOf }) => ({ ignore_errors: oneOf<unknown>(true, `{{ ${condition} }}`) }),
  changed_when: ({ condition }) => ({ changed_when: condition }),
  failed_when: ({ condition, oneOf }) => ({ failed_when: oneOf<unknown>(false, condition) }),
  retries: () => ({ retries: 1, delay: 1, backoff: 2 }),
  check_mode: ({ oneOf }) => ({ check_mode: oneOf(true, false) }),
  vars: ({ id }) => ({ vars: { setting: `${SECRET}${id}` } }),
  environment: ({ text }) => ({ environment: { TEXT: text } }),
  diff: ({ oneOf }) => ({ diff: oneOf(true, false) }),
  throttle: () => ({ throttle: 1 }),
  any_errors_fatal: () => ({ any_errors_fatal: true }),
} satisfies Record<string, (parts: Parts) => Yaml>;

const PLAY_KEYWORDS: readonly Yaml[] = [
  { serial: 1 },
  { force_handlers: true },
  { order: 'reverse_inventory' },
  { strategy: 'free', forks: 1 },
  { max_fail_percentage: 40 },
];

const playOn = (hosts: string, task: Yaml): Yaml => ({ hosts, gather_facts: false, tasks: [task] });
const [PAUSE, WORK, RELEASE] = ['pause', 'work', 'release'].map(verb => ordered(verb, 'plays'));

/** The plays before and after the drawn ones. They pause a scheduler on a third host while the others work. */
const FRAMES: Record<string, (plays: Yaml[]) => Yaml[]> = {
  none: plays => plays,
  around: plays => [playOn('three', PAUSE), ...plays, playOn('one,two', WORK), playOn('three', RELEASE)],
  after: plays => [...plays, playOn('three', PAUSE), playOn('one,two', WORK), playOn('three', RELEASE)],
  delegated: plays => [
    playOn('one,two', { ...PAUSE, ...ONCE_ELSEWHERE }),
    ...plays,
    playOn('one,two', WORK),
    playOn('one,two', { ...RELEASE, ...ONCE_ELSEWHERE }),
  ],
};

interface DrawnStep {
  readonly kind: string;
  readonly keywords: readonly string[];
  /** These numbers decide the step's smaller choices. */
  readonly picks: readonly number[];
  readonly isHidden: boolean;
  readonly lists?: readonly (readonly DrawnStep[])[];
}

export interface DrawnPlaybook {
  readonly keywords: readonly Yaml[];
  readonly isHidden: boolean;
  readonly section: string;
  readonly frame: string;
  readonly steps: readonly DrawnStep[];
  readonly moreSteps: readonly DrawnStep[];
  readonly handlers: readonly DrawnStep[];
}

const stepOf = (kinds: readonly string[]) => ({
  kind: fc.constantFrom(...kinds),
  keywords: fc.array(fc.constantFrom('when', 'when', 'when', 'loop', 'loop', 'notify', ...Object.keys(KEYWORDS)), {
    maxLength: 3,
  }),
  picks: fc.array(fc.nat(59), { minLength: 7, maxLength: 7 }),
  isHidden: fc.constantFrom(false, false, true),
});

const task = fc.record(stepOf(['change', 'change', 'change', 'write', 'question', ...Object.keys(TASKS)]));

function stepsOf(depth: number, minLength: number, maxLength: number): fc.Arbitrary<DrawnStep[]> {
  const kinds: fc.WeightedArbitrary<DrawnStep>[] = [
    { arbitrary: task, weight: 10 },
    { arbitrary: fc.record(stepOf(['meta'])), weight: 1 },
  ];
  if (depth > 0) {
    const list = stepsOf(depth - 1, 1, 2);
    kinds.push({ arbitrary: fc.record({ ...stepOf(Object.keys(GROUPS)), lists: fc.tuple(list, list) }), weight: 4 });
  }
  return fc.array(fc.oneof(...kinds), { minLength, maxLength });
}

export const playbooks: fc.Arbitrary<DrawnPlaybook> = fc.noBias(
  fc.record({
    keywords: fc.subarray([...PLAY_KEYWORDS], { maxLength: 2 }),
    isHidden: fc.constantFrom(false, false, false, false, true),
    section: fc.constantFrom('post_tasks', 'pre_tasks', 'roles', 'play'),
    frame: fc.constantFrom('none', 'none', 'none', ...Object.keys(FRAMES)),
    steps: stepsOf(2, 1, 5),
    moreSteps: stepsOf(0, 1, 2),
    handlers: fc.tuple(task, task),
  }),
);

export interface Variant {
  readonly dryRun: boolean;
  readonly noLog: boolean;
}

/** Writes the files of a playbook. */
export class Project {
  readonly files: Record<string, unknown> = { 'settings.yml': { setting: `${SECRET}included` } };
  readonly #registers: string[] = [];
  readonly #variant: Variant;
  #count = 0;
  /** True inside an include whose item differs from host to host, so that `run_once` runs for each of them. */
  #isPerHost = false;

  constructor({ keywords, isHidden, section, frame, steps, moreSteps, handlers }: DrawnPlaybook, variant: Variant) {
    this.#variant = variant;
    const common = { gather_facts: false, vars: { fact: 'none', setting: 'none' }, ...this.#noLog(isHidden) };
    const play = Object.assign({ hosts: 'one,two' }, common, ...keywords);
    const plays = [play];
    const more = (): Yaml[] => this.#steps(moreSteps, isHidden);
    if (section === 'pre_tasks') play.pre_tasks = more();
    if (section === 'roles') play.roles = [{ role: this.#role('listed', more()) }];
    play.tasks = this.#steps(steps, isHidden);
    if (section === 'post_tasks') play.post_tasks = more();
    play.handlers = this.#steps(handlers, isHidden).map(({ notify: _, ...handler }, index) => ({
      ...handler,
      listen: ['first', 'second'][index],
    }));
    play.handlers.push(ordered('publish', 'handler', ONCE));
    if (section === 'play') plays.push({ ...common, hosts: 'all', tasks: more(), handlers: play.handlers });
    if (variant.dryRun) play.tasks.push({ systemd_service: { name: 'etcd', state: 'restarted' }, when: false });
    this.files['site.yml'] = FRAMES[frame](plays).map(one => ({ ...one, ...this.#noLog(isHidden) }));
  }

  #noLog(isHidden: boolean): Yaml {
    return isHidden && this.#variant.noLog ? { no_log: true } : {};
  }

  #role(name: string, steps: Yaml[]): string {
    this.files[`roles/${name}/tasks/main.yml`] = steps;
    return name;
  }

  #steps(steps: readonly DrawnStep[], isCovered: boolean): Yaml[] {
    return steps.map(step => this.#step(step, isCovered || step.isHidden));
  }

  #step(step: DrawnStep, isCovered: boolean): Yaml {
    const parts = this.#parts(step, isCovered);
    const { id, oneOf, condition } = parts;
    if (step.kind === 'meta') {
      const meta = oneOf(...metaActions.filter(action => action !== 'end_role'));
      return meta === 'flush_handlers' ? { meta } : { meta, when: condition };
    }
    const isTask = step.lists === undefined;
    const allowed = isTask ? KEYWORDS : keywordsOfGroup(step.kind);
    const keywords = step.keywords.filter(keyword => keyword in allowed).map(keyword => KEYWORDS[keyword](parts));
    const own = Object.assign({ name: isCovered ? `${HIDDEN} ${id}` : id }, ...keywords, this.#noLog(step.isHidden));
    if (isTask) {
      this.#registers.unshift(id);
      return { ...own, ...TASKS[step.kind](parts), register: id };
    }
    const lists = [...step.lists];
    const steps = (): Yaml[] => this.#steps(lists.shift(), isCovered);
    const file = (content = steps()): string => {
      this.files[`${id}.yml`] = content;
      return `${id}.yml`;
    };
    const role = (): string => this.#role(id, [...steps(), { meta: 'end_role', when: condition }, ...steps()]);
    const wasPerHost = this.#isPerHost;
    const scheduler = wasPerHost ? `${id}-{{ inventory_hostname }}` : id;
    this.#isPerHost ||= String(own.loop).includes('inventory_hostname');
    const group = GROUPS[step.kind]({ ...parts, steps, file, role, scheduler });
    this.#isPerHost = wasPerHost;
    return { ...own, ...group };
  }

  #parts({ picks }: DrawnStep, isCovered: boolean): Parts {
    this.#count += 1;
    const id = `s${this.#count}`;
    let turn = 0;
    const oneOf = <T>(...choices: T[]): T => choices[picks[turn++ % picks.length] % choices.length];
    const earlier = `(${oneOf(...this.#registers.slice(0, 3)) ?? '{}'} | default({}))`;
    const condition = oneOf(
      `${earlier} is changed`,
      `${earlier} is not changed`,
      `${earlier} is succeeded`,
      `${earlier} is failed`,
      `${earlier} is not skipped`,
      `${earlier}.user_input | default('yes') == 'yes'`,
      `${earlier}.stdout | default('') != ''`,
      "inventory_hostname == 'two'",
      "'chosen' in group_names",
      'not ansible_check_mode',
    );
    const value = oneOf('0', '0', 'fact', 'setting', 'hostvars.two.fact', `${earlier}.stdout`);
    const text = `${id} {{ inventory_hostname }} ${SECRET}{{ item | default('') }} {{ ${value} | default(0) }}`;
    const items = oneOf(['a', 'b'], ['a', 'a'], ['{{ inventory_hostname }}']);
    return { id, condition, text, oneOf, items: items.map(item => (isCovered ? SECRET + item : item)) };
  }
}

const keywordsOfGroup = (kind: string): Keywords => (kind.startsWith('include') ? includeKeywords : blockKeywords);
