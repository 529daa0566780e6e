// These cases use scripted cmsh output. Those that make changes are in test/modules/article/overlay-cases.ts.
import type { Json } from '../../../src/core/value.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const INSTALLED = '/cm/local/apps/cmd/bin/cmsh';
const cmsh = (script: readonly string[], path = 'cmsh'): string =>
  `${path} -n -Q -q --color no --hide-events -f @input <<< ${script.join('\n')}\n`;

const DEFAULT = 'kube-default-etcd';
const overlayReads = ['priority', 'allheadnodes', 'nodes', 'categories'];
const roleReads = ['options', 'etcdcluster'];
const enterOverlay = ['configurationoverlay', `use ${DEFAULT}`];
const enterRole = [...enterOverlay, 'roles', 'use etcd::host'];
const gets = (properties: readonly string[]) => [
  'get name',
  ...properties.flatMap(name => [`get ${name}`, 'get name']),
];
const together = (enter: readonly string[], properties: readonly string[]): string =>
  cmsh([...enter, ...gets(properties)]);
const withRole = [...gets(overlayReads), 'roles', 'use etcd::host', ...gets(roleReads)];
const BOTH = cmsh([...enterOverlay, ...withRole]);
const MISSING = `Unable to find ConfigurationOverlay '${DEFAULT}' (type 'list' to get a list)\n`;
const AMBIGUOUS = `${DEFAULT}\n500\n${DEFAULT}\nno\n${DEFAULT}\nnode001\n${DEFAULT}\n${DEFAULT}\n${DEFAULT}\n`;
const GONE = { code: 1, stderr: "Unable to find ConfigurationOverlay 'gone'\n" };
const LIST = ['configurationoverlay', 'list -f name:128'];
const onPath = { [`test -x ${INSTALLED}`]: { code: 1 }, [cmsh(LIST)]: `${DEFAULT}\n` };

const ROLE_OUTPUT = 'Etcd::Host\nEtcd::Host\nkube-default\nEtcd::Host\n';

/** A case for an entry that has only a name, with the given cmsh output and the expected result. */
function looking(
  name: string,
  answers: Readonly<Record<string, string | Answer>>,
  expect: ModuleCase['expect'],
): ModuleCase {
  return {
    name,
    params: { overlays: [{ name: DEFAULT }] },
    hosts: { headnode: { answers: { ...onPath, ...answers } } },
    expect,
  };
}

const found = (nodes: readonly string[]): ModuleCase['expect'] => ({
  changes: 'same',
  result: { overlays: [{ name: DEFAULT, exists: true, priority: 500, nodes: [...nodes] }] },
});

const wrong = (name: string, overlays: Json, at: readonly (string | number)[]): ModuleCase => ({
  name,
  params: { overlays },
  expect: { lint: [{ at, severity: 'error' }], failure: { code: 'invalid-value', hint: /./ } },
});

export const cases: readonly ModuleCase[] = [
  looking(
    'parses a range of nodes despite colours and interleaved events',
    {
      [BOTH]: [
        'kube-default-etcd',
        '\u001b[32m500\u001b[0m',
        'kube-default-etcd',
        'Tue Apr 5 12:37:13 2022 [notice] node003: Service etcd was restarted',
        'no',
        'kube-default-etcdTue Apr 5 12:37:14 2022 [warning] node003: Service etcd died',
        'node001..node003,node007',
        'kube-default-etcd',
        '',
        'kube-default-etcd',
        ROLE_OUTPUT,
      ].join('\r\n'),
    },
    found(['node001', 'node002', 'node003', 'node007']),
  ),
  looking(
    'reads each property separately if a node has the name of the overlay',
    {
      [together(enterOverlay, overlayReads)]: AMBIGUOUS,
      [BOTH]: AMBIGUOUS + ROLE_OUTPUT,
      [cmsh([...enterOverlay, 'get priority'])]: '500\n',
      [cmsh([...enterOverlay, 'get allheadnodes'])]: 'no\n',
      [cmsh([...enterOverlay, 'get nodes'])]: `node001\n${DEFAULT}\n`,
      [cmsh([...enterOverlay, 'get categories'])]: '',
      [together(enterRole, roleReads)]: ROLE_OUTPUT,
    },
    found(['node001', DEFAULT]),
  ),
  looking(
    'recognizes a missing overlay from a message on stdout with exit code 0',
    {
      [together(enterOverlay, overlayReads)]: MISSING,
      [BOTH]: MISSING,
    },
    { changes: 'same', result: { overlays: [{ name: DEFAULT, exists: false, nodes: [], roles: [] }] } },
  ),
  looking(
    'an answer that says nothing is not taken for an empty overlay',
    {
      [BOTH]: '',
      [together(enterRole, roleReads)]: ROLE_OUTPUT,
      [together(enterOverlay, overlayReads)]: '',
      ...silent(overlayReads),
    },
    { changes: 'unknown' },
  ),
  looking(
    'an overlay that is not listed is not asked for',
    { [cmsh(LIST)]: 'Name (key)\n------\nother\n' },
    { changes: 'same', result: { overlays: [{ name: DEFAULT, exists: false }] } },
  ),
  looking(
    'an empty list of overlays is no evidence',
    { [cmsh(LIST)]: '', [BOTH]: { code: 3 } },
    { changes: 'unknown' },
  ),
  looking('reports an unknown state if cmsh fails without output', { [BOTH]: { code: 3 } }, { changes: 'unknown' }),
  looking(
    'reports an unknown state if cmsh is not installed',
    { [BOTH]: { code: 127, stderr: 'cmsh: command not found\n' } },
    { changes: 'unknown' },
  ),
  {
    name: "finds cmsh in BCM's directory if it is not on the PATH",
    params: { overlays: [{ name: 'gone' }] },
    hosts: {
      headnode: {
        answers: {
          [`test -x ${INSTALLED}`]: '',
          [cmsh(LIST, INSTALLED)]: '',
          [cmsh(['configurationoverlay', 'use gone', ...withRole], INSTALLED)]: GONE,
          [cmsh(['configurationoverlay', 'use gone', ...gets(overlayReads)], INSTALLED)]: GONE,
        },
      },
    },
    expect: { changes: 'same', result: { overlays: [{ name: 'gone', exists: false }] } },
  },
  wrong(
    'rejects an overlay that is listed twice',
    [{ name: 'a' }, { name: 'a', priority: 510 }],
    ['overlays', 1, 'name'],
  ),
  wrong(
    'rejects an overlay that is cloned from itself',
    [{ name: 'a', clone_from: 'a' }],
    ['overlays', 0, 'clone_from'],
  ),
  wrong(
    'rejects `nodes` together with `nodes_present`',
    [{ name: 'a', nodes: [], nodes_present: ['b'] }],
    ['overlays', 0, 'nodes_present'],
  ),
  wrong(
    'rejects a node that is both present and absent',
    [{ name: 'a', nodes_present: ['b'], nodes_absent: ['b'] }],
    ['overlays', 0, 'nodes_absent'],
  ),
  wrong(
    'rejects a priority for an absent overlay',
    [{ name: 'a', state: 'absent', priority: 1 }],
    ['overlays', 0, 'priority'],
  ),
  wrong(
    'rejects `nodes` together with `nodes_absent`',
    [{ name: 'a', nodes: [], nodes_absent: ['b'] }],
    ['overlays', 0, 'nodes_absent'],
  ),
  ...(
    [
      ['an overlay that is only removed', [{ name: 'a', state: 'absent' }]],
      ['different nodes that are present and absent', [{ name: 'a', nodes_present: ['b'], nodes_absent: ['c'] }]],
      ['entries whose names are expressions', [{ priority: 1 }, { priority: 2 }]],
      [
        'a list of nodes that is an expression',
        [
          { name: 'a', nodes_present: ['b'] },
          { name: 'b', nodes_absent: ['b'] },
        ],
      ],
      ['entries that are not maps, which the schema reports', [null, 'a', ['a']]],
      ['overlays that are not a list, which the schema reports', 'a'],
    ] as const
  ).map(
    ([what, overlays]): ModuleCase => ({
      name: `lint finds no contradiction in ${what}`,
      params: { overlays },
      expect: { lint: [] },
    }),
  ),
];

function silent(properties: readonly string[]): Record<string, string> {
  return Object.fromEntries(properties.map(property => [cmsh([...enterOverlay, `get ${property}`]), '']));
}
