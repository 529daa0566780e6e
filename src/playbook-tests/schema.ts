// The format of `*.test.yml`. This schema is also the only definition of its types.
import { PLATFORM_NAMES } from '../core/cluster.ts';
import { anything, byName, enumOf, list, object, optional, text, texts } from '../core/events/shapes.ts';
import { type Static, Type } from '../core/schema.ts';
import { allAnswers } from '../lab/site/open-questions.ts';
import { namedFaults } from '../stage/named-faults.ts';

const flag = (description: string) => optional(Type.Boolean({ description }));
const pattern = (description: string) => optional(text(`${description} \`*\` stands for any text.`));
const size = Type.Integer({ minimum: 1, maximum: 7 });

const allFaults = Object.entries(namedFaults);
const ofCluster = allFaults.filter(([, { target }]) => target === undefined);
const ofHosts = allFaults.filter(([, { target }]) => target !== undefined);

const fault = Type.Union([
  Type.String({
    enum: ofCluster.map(([name]) => name),
    description: ofCluster.map(([name, { about }]) => `\`${name}\`: ${about}`).join('\n\n'),
  }),
  Type.Unsafe<Readonly<Record<string, string | readonly string[]>>>(
    object(
      Object.fromEntries(
        ofHosts.map(([name, { about }]) => [name, optional(Type.Union([text(), texts()], { description: about }))]),
      ),
    ),
  ),
]);

const given = object(
  {
    platform: optional(
      Type.Union([enumOf([...PLATFORM_NAMES, 'all']), Type.Array(enumOf(PLATFORM_NAMES), { minItems: 1 })], {
        description:
          'The platform, or several; by default `bcm`. `all` means each one that has the shipped playbook and can have the faults.',
      }),
    ),
    members: optional(
      Type.Union([size, Type.Array(size, { minItems: 1 })], {
        description: 'The number of voters, or several numbers; by default 3. Their hosts are node001 and so on.',
      }),
    ),
    spare: optional(
      Type.Integer({ minimum: 0, maximum: 6, description: 'The number of further hosts without etcd; by default 0.' }),
    ),
    etcd: optional(
      Type.String({
        pattern: '^3\\.[4-6]\\.\\d+$',
        description: 'The version of etcd; by default 3.4.23, and under kubeadm 3.5.24.',
      }),
    ),
    bcm: optional(Type.Enum([9, 10, 11], { description: 'Under BCM: its release; by default 9.' })),
    site: optional(
      list(
        enumOf(allAnswers),
        'Under BCM: how it behaves where that is not documented, by the traits of `lab up --site`.',
      ),
    ),
    groups: optional(
      byName(
        texts(),
        'Further groups of the inventory, with their hosts. `group_vars` and `host_vars` beside the playbook are read.',
      ),
    ),
    files: optional(
      byName(
        text(),
        'Files that all nodes have, by their absolute paths. A path that ends with `/` is a folder. Scripts, and files in a folder `bin`, are executable.',
      ),
    ),
    services: optional(
      list(Type.String({ pattern: '^[\\w@-]+$' }), 'Further services of systemd that run on all nodes.'),
    ),
    faults: optional(list(fault, 'The faults that strike the healthy cluster before the run, in this order.')),
  },
  'The cluster before the run.',
);

const run = object(
  {
    playbook: Type.String({
      minLength: 1,
      description: 'The name of a shipped playbook, or a path that begins beside the test file.',
    }),
    inputs: optional(
      byName(
        anything(),
        'The inputs, as for `-e`. A value can be `{{ given.leader }}`, `{{ given.revision }}`, `{{ given.boot_id.HOST }}` or, after the fault `snapshot`, `{{ given.snapshot }}`.',
      ),
    ),
    allow: optional(texts('The risks to accept, as for `--allow`.')),
  },
  'The run. It is confirmed as with `--yes`.',
);

const answer = object({
  command: pattern('The command line to answer, on a host or in the lookups `pipe` and `lines`.'),
  module: optional(text('The module to answer. The tasks that the answer fits do not run.')),
  lookup: optional(text('The lookup to answer: `url`, or a plugin of Ansible.')),
  host: pattern('The answer counts only on this host.'),
  params: optional(byName(anything(), 'With `module`: the answer counts only for tasks with these parameters.')),
  term: pattern('With `lookup`: the answer counts only for this argument, such as a URL.'),
  times: optional(
    Type.Integer({ minimum: 1, description: 'How often each host gets this answer. After that, the next one counts.' }),
  ),
  rc: optional(
    Type.Integer({ minimum: 0, maximum: 255, description: 'The exit status of the command; by default 0.' }),
  ),
  stdout: optional(text('The output of the command.')),
  stderr: optional(text('The error output of the command.')),
  result: optional(byName(anything(), 'The result of the module, with `changed` and `failed` as in Ansible.')),
  value: optional(anything('The value of the lookup.')),
  does: optional(text('A command line with the effect of the command or module, such as `systemctl restart etcd`.')),
});

const expectedFile = object({
  path: Type.String({ pattern: '^/', description: 'The absolute path of the file or folder.' }),
  hosts: optional(texts('The hosts to check; by default those of the first members. The head node is `headnode`.')),
  exists: flag('False if there must be nothing at this path.'),
  content: pattern('The whole content.'),
  contains: pattern('A part of the content.'),
  mode: optional(Type.String({ pattern: '^[0-7]{3,4}$', description: 'The permissions, such as `"0640"`.' })),
  owner: optional(text('The name of the owner.')),
  group: optional(text('The name of the group.')),
});

const plainValue = Type.Union([Type.String(), Type.Number(), Type.Boolean(), Type.Null()]);

const expect = object(
  {
    outcome: optional(
      enumOf(
        ['done', 'refused', 'failed', 'unreachable', 'invalid'],
        'How the run ends. The default is `refused` with `risk`, `failed` with `task` or `message`, and otherwise `done`.',
      ),
    ),
    risk: optional(text('A risk for which the run is refused, by its name for `--allow`.')),
    task: pattern('The name of the task at which the run stops.'),
    message: pattern('A part of the error.'),
    voters: optional(texts('The hosts of the voters afterwards.')),
    learners: optional(texts('The hosts of the learners afterwards.')),
    healthy: optional(texts('The hosts of the voters that serve clients afterwards.')),
    changes: optional(
      texts(
        'Tasks that change something, in their order, each as `NAME` or `NAME on HOST`, with `*` for any text. Others may come between them. An empty list means that nothing changes.',
      ),
    ),
    files: optional(list(expectedFile, 'Files and folders afterwards.')),
    keys: optional(
      byName(plainValue, 'The values of keys in etcd afterwards. `null` means that there is no such key.'),
    ),
    settings: optional(
      byName(
        Type.Union([...plainValue.anyOf, byName(plainValue)]),
        'The settings with which each serving member runs afterwards, by the names of their flags. `null` means that one is not set, and a map has a value for each host.',
      ),
    ),
    idempotent: flag('True if a second run must end in the same way and change nothing.'),
    quorum: optional(
      enumOf(
        ['kept', 'interrupted', 'lost'],
        'By default the quorum must be `kept` at every moment. If it may be `interrupted`, it must be back at the end.',
      ),
    ),
    keeps_writes: flag(
      'False if acknowledged writes may be lost, as in a restore. No client writes during the run then.',
    ),
  },
  'The checks after the run.',
);

const test = object({
  name: Type.String({ minLength: 1, description: 'The name of the test, which is unique in its file.' }),
  given: optional(given),
  run,
  answers: optional(list(answer, 'Answers for the commands, modules and lookups that the in-memory cluster lacks.')),
  expect: optional(expect),
  accept: optional(
    texts('The assumptions that `--strict` accepts, by the names that a test shows for them. `*` stands for any text.'),
  ),
  repeat: optional(
    list(
      enumOf(['kill', 'voter-failure']),
      'Repeats the test for every step, with the run killed and resumed there, or with each voter failing there.',
    ),
  ),
});

export const testFileSchema = Type.Array(test, {
  minItems: 1,
  title: 'Tests of playbooks',
  description: 'A file `NAME.test.yml`, which `quorate test` runs.',
});

export type PlaybookTest = Static<typeof test>;
export type WrittenStub = Static<typeof answer>;
export type Expectations = Static<typeof expect>;
export type ExpectedFile = Static<typeof expectedFile>;
