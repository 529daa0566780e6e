// The cases of cmsh_overlay that make changes. A commit takes too many queries to script them, so these cases ask the
// practice cluster's cmsh, on a site whose default overlay has node001 and node002.
import { expect } from 'vitest';
import type { Risk } from '../../../src/core/guard.ts';
import type { ManualStep } from '../../../src/core/manual-steps.ts';
import type { Change } from '../../../src/core/module.ts';
import { type CmObject, etcdHostRole, type Role, type State } from '../../../src/lab/standin/state.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';
import type { Params } from './memory-run.ts';

export interface OverlayCase extends Pick<ModuleCase, 'name' | 'params' | 'hosts' | 'groups' | 'assumed' | 'diff'> {
  prepare?(site: State): void;
  /** True if the commit is only worked out, because the practice cluster's BCM would not accept it. */
  readonly isNotApplied?: true;
  /** True if cmsh fails to list the devices. */
  readonly hidesDevices?: true;
  readonly expect: {
    readonly changes?: readonly Change[] | 'same' | 'unknown';
    /** The nodes on which the commit starts, stops and restarts etcd. A missing list must be empty. */
    readonly effects?: Readonly<Partial<Record<'started' | 'stopped' | 'restarted', readonly string[]>>>;
    /** All risks. Each may have more fields, but none that is `undefined` here. */
    readonly risks?: readonly object[];
    readonly byHand?: readonly ManualStep[];
    /** Whether a dry run may assume that the change does nothing but configure etcd. */
    readonly isOnlyForEtcd?: boolean;
    /** The commands that run on the nodes. */
    readonly runs?: readonly string[];
    readonly result?: Params;
    readonly failure?: { readonly code: string; readonly message: RegExp; readonly hint: RegExp };
  };
}

export const DEFAULT = 'kube-default-etcd';
const JOINS = '--initial-cluster-state=existing';
const access = { module: 'etcd/kube-default' };
const OTHER_ROLE: Role = { name: 'Kubernetes::ApiServer', values: { revision: '' } };

function etcdRole(values: Role['values'] = {}): Role {
  const role = etcdHostRole();
  return { ...role, values: { ...role.values, ...values } };
}

function addOverlay(site: State, name: string, values: CmObject['values'], roles = [etcdRole()]): void {
  const usual = { revision: '', allheadnodes: false, priority: 500, nodes: [], categories: [] };
  site.objects.configurationoverlay.push({ name, values: { ...usual, ...values }, roles });
}

function objectNamed(objects: readonly CmObject[], name: string): CmObject {
  const found = objects.find(one => one.name === name);
  if (!found) throw new Error(`BCM has no ${name}`);
  return found;
}

const defaultOverlay = (site: State): CmObject => objectNamed(site.objects.configurationoverlay, DEFAULT);
const setOptions = (site: State, ...options: string[]) =>
  Object.assign(defaultOverlay(site), { roles: [etcdRole({ options })] });
export const assignOnDevice = (site: State, node: string) =>
  objectNamed(site.objects.device, node).roles.push(etcdRole());

function addSecondCluster(site: State): void {
  site.objects.etcd.push({ name: 'events', values: { revision: '' }, roles: [] });
  addOverlay(site, 'events-etcd', { nodes: ['node004'] }, [etcdRole({ etcdcluster: 'events' })]);
}

const inDefault = (settings: Params): Params => ({ overlays: [{ name: DEFAULT, ...settings }] });
const withOptions = (options: Params): Params => inDefault({ roles: [{ name: 'Etcd::Host', ...options }] });
const typed = (commands: string, cmsh = 'cmsh') => [{ host: 'headnode', command: `${cmsh} -c '${commands}'` }];
const typedInDefault = (commands: string) => typed(`configurationoverlay; use ${DEFAULT}; ${commands}; ..; commit`);
const typedInRole = (commands: string) => typedInDefault(`roles; use etcd::host; ${commands}; ..; ..`);
const BOTH = ['node001', 'node002'];

const RESET = 'systemctl reset-failed -- etcd';
const START = 'systemctl start --no-block -- etcd';

/** A node whose etcd has this state, and these flags in its unit. Without flags, it has no unit. */
function nodeWith(state: string, flags?: readonly string[]) {
  const answers = {
    'systemctl show --property=ActiveState -- etcd': `ActiveState=${state}\n`,
    [SETTINGS_COMMAND]: settingsPrinted({ state, flags }),
    [RESET]: '',
    [START]: '',
  };
  return { answers };
}

const startsNode002: OverlayCase['expect'] = {
  changes: [{ what: 'etcd on node002', before: 'failed', after: 'started' }],
  runs: [`node002: ${RESET}`, `node002: ${START}`],
};
const restartOf = (host: string): Risk => ({
  kind: 'service',
  effect: 'restart',
  hosts: [host],
  together: false,
  access,
});

export const overlayCases: readonly OverlayCase[] = [
  {
    name: 'reports all settings of an overlay, and none of one that is missing',
    prepare(site) {
      setOptions(site, '--debug');
      Object.assign(defaultOverlay(site).values, { allheadnodes: true, categories: ['default'] });
    },
    params: { overlays: [{ name: DEFAULT }, { name: 'missing' }] },
    expect: {
      changes: 'same',
      result: {
        overlays: [
          {
            name: DEFAULT,
            exists: true,
            priority: 500,
            all_head_nodes: true,
            nodes: BOTH,
            categories: ['default'],
            roles: [{ name: 'Etcd::Host', options: ['--debug'], etcd_cluster: 'kube-default' }],
          },
          { name: 'missing', exists: false, all_head_nodes: false, nodes: [], categories: [], roles: [] },
        ],
        commands: [],
        started_nodes: [],
        stopped_nodes: [],
        restarted_nodes: [],
      },
    },
  },

  // What a commit does to etcd.
  {
    name: 'a node that gains the role starts, and all others restart together',
    prepare: site => setOptions(site, '--b', '--a'),
    params: inDefault({ nodes_present: ['node003'] }),
    expect: {
      changes: [{ what: `${DEFAULT}: nodes`, before: 'node001,node002', after: 'node001,node002,node003' }],
      effects: { started: ['node003'], restarted: BOTH },
      risks: [
        {
          kind: 'service',
          effect: 'restart',
          hosts: BOTH,
          together: true,
          access,
          roleOptions: undefined,
          mayRestart: undefined,
        },
        {
          kind: 'configuration',
          overlay: DEFAULT,
          summary: expect.stringContaining('nodes node001,node002,node003'),
          starts: ['node003'],
          roleOptions: { node003: ['--b', '--a'] },
        },
      ],
      byHand: typedInDefault('append nodes node003'),
      isOnlyForEtcd: true,
    },
  },
  {
    name: 'a node that loses the role stops, and the others may restart',
    params: inDefault({ nodes_absent: ['node002'] }),
    expect: {
      effects: { stopped: ['node002'] },
      risks: [
        {
          effect: 'stop',
          hosts: ['node002'],
          together: false,
          mayRestart: { by: 'BCM', hosts: ['node001'], withinMs: 40_000 },
        },
        { kind: 'configuration', starts: undefined },
      ],
      byHand: typedInDefault('removefrom nodes node002'),
    },
  },
  {
    name: 'a commit that both starts and stops a node is certain to restart the others',
    params: inDefault({ nodes: ['node001', 'node003'] }),
    expect: {
      effects: { started: ['node003'], stopped: ['node002'], restarted: ['node001'] },
      risks: [{ effect: 'stop', mayRestart: undefined }, { effect: 'restart' }, { starts: ['node003'] }],
      byHand: typedInDefault('removefrom nodes node002; append nodes node003'),
    },
  },
  {
    name: 'a commit that stops a node and moves another one may restart the third',
    prepare(site) {
      defaultOverlay(site).values.nodes = [...BOTH, 'node003'];
      addOverlay(site, 'other', { priority: 510 });
    },
    params: {
      overlays: [
        { name: DEFAULT, nodes: ['node001'] },
        { name: 'other', nodes: ['node003'] },
      ],
    },
    expect: {
      effects: { stopped: ['node002'], restarted: ['node003'] },
      risks: [
        { effect: 'stop', mayRestart: { hosts: ['node001'] } },
        { effect: 'restart', mayRestart: undefined, roleOptions: { node003: [] } },
        { overlay: DEFAULT },
        { overlay: 'other' },
      ],
    },
  },
  {
    name: 'a restart of all nodes has the new options of the one that also moves',
    prepare: site => addOverlay(site, 'other', { priority: 510 }, [etcdRole({ options: ['--a'] })]),
    params: { overlays: [{ name: 'other', nodes: ['node002', 'node003'] }] },
    expect: {
      risks: [
        { effect: 'restart', hosts: BOTH, roleOptions: { node002: ['--a'], node003: ['--a'] } },
        { starts: ['node003'] },
      ],
    },
  },
  {
    name: 'the starts of a commit are reported once, and an overlay that stays the same is not reported',
    prepare(site) {
      addOverlay(site, 'other', {});
      addOverlay(site, 'same', {});
    },
    params: {
      overlays: [{ name: DEFAULT, nodes_present: ['node003'] }, { name: 'other', priority: 400 }, { name: 'same' }],
    },
    expect: {
      effects: { started: ['node003'], restarted: BOTH },
      risks: [
        { effect: 'restart' },
        { overlay: DEFAULT, starts: undefined },
        { overlay: 'other', starts: ['node003'] },
      ],
    },
  },
  {
    name: 'a category gives the role to all of its nodes, but not to the head node',
    params: inDefault({ categories: ['default'] }),
    expect: {
      effects: { started: ['node003', 'node004', 'node005'], restarted: BOTH },
      byHand: typedInDefault('append categories default'),
    },
  },
  {
    name: '`all_head_nodes` gives the role to the head node only',
    params: inDefault({ all_head_nodes: true }),
    expect: { effects: { started: ['headnode'], restarted: BOTH }, byHand: typedInDefault('set allheadnodes yes') },
  },
  {
    name: 'the priority -1 disables an overlay, which stops all of its nodes together',
    params: inDefault({ priority: -1 }),
    expect: {
      effects: { stopped: BOTH },
      risks: [{ effect: 'stop', together: true, mayRestart: undefined }, { kind: 'configuration' }],
      byHand: typedInDefault('set priority -1'),
    },
  },
  {
    name: 'the priority 0 leaves an overlay in effect',
    params: inDefault({ priority: 0 }),
    expect: { effects: {}, risks: [{ kind: 'configuration', becomes: { priority: 0 } }] },
  },
  {
    name: 'removing an overlay stops its nodes',
    params: inDefault({ state: 'absent' }),
    expect: {
      changes: [{ what: DEFAULT, before: 'exists', after: 'removed' }],
      effects: { stopped: BOTH },
      risks: [
        { effect: 'stop', access },
        { overlay: DEFAULT, becomes: undefined },
      ],
      byHand: typed(`configurationoverlay; remove ${DEFAULT}; commit`),
      isOnlyForEtcd: true,
    },
  },
  {
    name: 'a missing overlay counts as removed',
    params: { overlays: [{ name: 'gone', state: 'absent' }] },
    expect: { changes: 'same' },
  },
  ...(
    [
      ['options', { options: ['--c'] }, 'set options "--c"', ['--c']],
      ['options_present', { options_present: ['--c'] }, 'append options "--c"', ['--a', '--b', '--c']],
      ['options_absent', { options_absent: ['--a'] }, 'set options "--b"', ['--b']],
    ] as const
  ).map(
    ([parameter, options, command, after]): OverlayCase => ({
      name: `other options from \`${parameter}\` restart all nodes of the overlay`,
      prepare: site => setOptions(site, '--a', '--b'),
      params: withOptions(options),
      expect: {
        effects: { restarted: BOTH },
        risks: [
          { effect: 'restart', together: true, roleOptions: { node001: after, node002: after } },
          { starts: undefined },
        ],
        byHand: typedInRole(command),
      },
    }),
  ),
  {
    name: 'the order of the options does not matter',
    prepare: site => setOptions(site, '--a', '--b'),
    params: withOptions({ options: ['--b', '--a'] }),
    expect: { changes: 'same' },
  },
  ...(
    [
      ['a higher priority takes the role over, which restarts the node', 510, ['node002']],
      ['the same priority leaves the role where it is', 500, []],
      ['a lower priority leaves the role where it is', 490, []],
    ] as const
  ).flatMap(([what, priority, restarted]) =>
    [[], [{ name: DEFAULT }]].map(
      (first): OverlayCase => ({
        name: `a second overlay with ${what}${first.length > 0 ? ', if the task names both' : ''}`,
        prepare: site => addOverlay(site, 'other', { priority }),
        params: { overlays: [...first, { name: 'other', nodes: ['node002'] }] },
        expect: { effects: { restarted } },
      }),
    ),
  ),
  {
    name: 'a node keeps running if it leaves an overlay whose role its own overrides',
    prepare: site => assignOnDevice(site, 'node002'),
    params: inDefault({ nodes_absent: ['node002'] }),
    expect: { effects: {} },
  },
  {
    name: "a category's role starts no node that has it already",
    prepare: site => objectNamed(site.objects.category, 'default').roles.push(etcdRole()),
    params: inDefault({ nodes_present: ['node003'] }),
    expect: { effects: { restarted: ['node003'] } },
  },
  {
    name: 'a new member does not restart the members of another etcd cluster',
    prepare: addSecondCluster,
    params: { overlays: [{ name: 'events-etcd', nodes_present: ['node005'] }, { name: DEFAULT }] },
    expect: {
      effects: { started: ['node005'], restarted: ['node004'] },
      risks: [{ effect: 'restart', access: { module: 'etcd/events' } }, { starts: ['node005'] }],
    },
  },
  {
    name: 'a new member is assumed to restart the members whose cluster the task has not read',
    prepare: addSecondCluster,
    params: { overlays: [{ name: 'events-etcd', nodes_present: ['node005'] }] },
    expect: { effects: { started: ['node005'], restarted: [...BOTH, 'node004'] } },
  },
  {
    name: 'an overlay that gains the role is assumed to restart the members of all clusters',
    prepare: site => addOverlay(site, 'other', { nodes: ['node003'] }, []),
    params: { overlays: [{ name: 'other', roles: [{ name: 'Etcd::Host' }] }, { name: DEFAULT }] },
    isNotApplied: true,
    expect: {
      effects: { started: ['node003'], restarted: BOTH },
      risks: [{ effect: 'restart', access }, { starts: ['node003'] }],
    },
  },
  {
    name: 'an overlay without the etcd role does nothing to etcd, even on a node with a role of its own',
    prepare(site) {
      addOverlay(site, 'masters', {}, [OTHER_ROLE]);
      assignOnDevice(site, 'node004');
    },
    params: { overlays: [{ name: 'masters', nodes: ['node003', 'node004'] }] },
    expect: { effects: {}, risks: [{ kind: 'configuration', overlay: 'masters' }], isOnlyForEtcd: false },
  },
  {
    name: 'a commit that names another role may change more than etcd',
    params: inDefault({ roles: [{ name: 'Etcd::Host' }, { name: 'Kubernetes::ApiServer' }] }),
    isNotApplied: true,
    expect: { effects: {}, isOnlyForEtcd: false },
  },
  {
    name: 'a commit that also changes an overlay without the etcd role may change more than etcd',
    prepare: site => addOverlay(site, 'masters', {}, [OTHER_ROLE]),
    params: {
      overlays: [
        { name: DEFAULT, priority: 501 },
        { name: 'masters', priority: 501 },
      ],
    },
    expect: { effects: {}, isOnlyForEtcd: false },
  },
  {
    name: 'only the role that `etcd_role` names runs etcd',
    params: { ...inDefault({ nodes_present: ['node003'] }), etcd_role: 'Site::Etcd' },
    expect: { effects: {}, byHand: typedInDefault('append nodes node003') },
  },

  // Clones.
  {
    name: 'a clone has the priority and the roles of its source, but none of its nodes',
    params: { overlays: [{ name: 'copy', clone_from: DEFAULT }], cmsh: '/opt/cmsh' },
    expect: {
      effects: {},
      risks: [{ becomes: { priority: 500, nodes: [], roles: [{ etcdCluster: 'kube-default' }] } }],
      byHand: typed(
        `configurationoverlay; clone ${DEFAULT} copy; set priority 500; set allheadnodes no; set nodes; set categories; ..; commit`,
        '/opt/cmsh',
      ),
    },
  },
  {
    name: 'the source of a clone that exists may be gone',
    params: inDefault({ clone_from: 'gone' }),
    expect: { changes: 'same' },
  },
  {
    name: 'fails if the source of a new clone does not exist',
    params: { overlays: [{ name: 'copy', clone_from: 'gone' }] },
    expect: {
      failure: {
        code: 'bcm-refused',
        message: /no configuration overlay gone to clone$/,
        hint: /configurationoverlay; list/,
      },
    },
  },
  {
    name: 'fails for a missing overlay that is to lose one node and gain another',
    params: { overlays: [{ name: 'gone', nodes_absent: ['node001'], nodes_present: ['node002'] }] },
    expect: { failure: { code: 'bcm-refused', message: /no configuration overlay gone$/, hint: /add clone_from/ } },
  },
  {
    name: 'with --diff, the first change of an overlay shows all of it',
    params: inDefault({ priority: 510, nodes: ['node001'] }),
    diff: true,
    expect: {
      changes: [
        {
          what: `${DEFAULT}: priority`,
          before: '500',
          after: '510',
          texts: {
            before: 'priority: 500\nall head nodes: no\nnode: node001\nnode: node002\nrole: Etcd::Host\n',
            after: 'priority: 510\nall head nodes: no\nnode: node001\nrole: Etcd::Host\n',
          },
        },
        { what: `${DEFAULT}: nodes`, before: 'node001,node002', after: 'node001' },
      ],
    },
  },
  {
    name: 'with --diff, an overlay that stays the same shows nothing',
    params: inDefault({ priority: 500 }),
    diff: true,
    expect: { changes: 'same' },
  },

  // A role on the device itself.
  {
    name: "fails if a node's own role overrides that of the overlay, even without a change",
    prepare: site => assignOnDevice(site, 'node002'),
    params: inDefault({ nodes_present: ['node002'] }),
    expect: {
      failure: {
        code: 'bcm-refused',
        message: /^node002 has Etcd::Host from node node002 \(750\)/,
        hint: /device use node002/,
      },
    },
  },
  {
    name: "accepts a node's own role that has the priority of the overlay",
    prepare: site => assignOnDevice(site, 'node002'),
    params: inDefault({ priority: 750 }),
    expect: { effects: {} },
  },
  {
    name: 'only reads an overlay although the role of one of its nodes is overridden',
    prepare: site => assignOnDevice(site, 'node002'),
    params: inDefault({}),
    expect: { changes: 'same' },
  },
  {
    name: "accepts a node's own role in an overlay that is being disabled",
    prepare: site => assignOnDevice(site, 'node002'),
    params: inDefault({ priority: -1 }),
    expect: { effects: { stopped: ['node001'] } },
  },
  {
    name: '`unassign_from` hands the role of a node over to the overlay, which restarts it',
    prepare: site => assignOnDevice(site, 'node002'),
    params: { ...inDefault({}), unassign_from: ['node001', 'node002'] },
    expect: {
      changes: [{ what: 'device node002: Etcd::Host', before: 'assigned', after: 'not assigned' }],
      effects: { restarted: ['node002'] },
      risks: [{ effect: 'restart', hosts: ['node002'] }, { kind: 'configuration' }],
      byHand: typed('device; use node002; roles; unassign etcd::host; commit'),
    },
  },
  {
    name: '`unassign_from` stops a node that is in no overlay',
    prepare: site => assignOnDevice(site, 'node003'),
    params: { overlays: [{ name: 'gone' }], unassign_from: ['node003'] },
    expect: { effects: { stopped: ['node003'] }, risks: [{ effect: 'stop', access: {} }, { kind: 'configuration' }] },
  },

  // Nodes that BCM does not know or does not list.
  {
    name: 'fails for an unknown node, and names the known ones',
    params: inDefault({ nodes_present: ['node099'] }),
    expect: {
      failure: { code: 'bcm-refused', message: /^BCM has no node node099/, hint: /headnode, node001, node002/ },
    },
  },
  {
    name: 'accepts an unknown node that the overlay has already',
    prepare: site => Object.assign(defaultOverlay(site).values, { nodes: [...BOTH, 'node099'] }),
    params: inDefault({ nodes_present: ['node001'] }),
    expect: { changes: 'same' },
  },
  {
    name: 'fails for an unknown node in `started`',
    params: { overlays: [{ name: 'gone' }], started: ['node099'] },
    expect: {
      failure: { code: 'bcm-refused', message: /no node node099, so etcd cannot be started there$/, hint: /node001/ },
    },
  },
  ...[inDefault({ priority: 510 }), { ...inDefault({}), unassign_from: ['node002'] }].map(
    (params): OverlayCase => ({
      name: `does not guess the effects of ${JSON.stringify(params)} if cmsh does not list the devices`,
      hidesDevices: true,
      params,
      expect: { changes: 'unknown' },
    }),
  ),
  {
    name: 'needs no list of the devices if there is nothing to change',
    hidesDevices: true,
    params: inDefault({ priority: 500 }),
    expect: { changes: 'same' },
  },

  // Units that BCM has given up on.
  {
    name: 'starts a failed etcd itself if there is nothing to commit',
    params: { ...inDefault({ nodes: BOTH }), started: BOTH },
    hosts: { node001: nodeWith('active'), node002: nodeWith('failed') },
    expect: {
      ...startsNode002,
      effects: {},
      risks: [{ kind: 'start', hosts: ['node002'] }],
      byHand: [RESET, START].map(command => ({ host: 'node002', command })),
      isOnlyForEtcd: true,
    },
  },
  {
    name: 'starts a failed etcd even if cmsh does not list the devices',
    hidesDevices: true,
    params: { ...inDefault({}), started: ['node002'] },
    hosts: { node002: nodeWith('failed') },
    expect: startsNode002,
  },
  {
    name: 'leaves the start of a failed etcd to BCM if there is a commit',
    params: { ...inDefault({ priority: 510 }), started: ['node002'] },
    hosts: { node002: nodeWith('failed') },
    expect: { changes: [{ what: `${DEFAULT}: priority`, before: '500', after: '510' }] },
  },
  {
    name: 'starts a joining node whose unit BCM has rewritten',
    prepare: site => setOptions(site, '--debug', JOINS),
    params: { ...inDefault({}), started: ['node002'] },
    hosts: { node002: nodeWith('failed', [JOINS]) },
    expect: startsNode002,
  },
  ...(
    [
      ['would found a new cluster', ['--initial-cluster-state=new']],
      ['does not say how to begin', ['--name=node002']],
      ['is missing', undefined],
    ] as const
  ).map(
    ([what, flags]): OverlayCase => ({
      name: `does not start a joining node whose unit ${what}`,
      prepare: site =>
        addOverlay(site, 'learners', { nodes: ['node003'] }, [etcdRole({ options: ['--debug', JOINS] })]),
      params: { overlays: [{ name: 'learners' }], started: ['node003'] },
      hosts: { node003: nodeWith('failed', flags) },
      expect: { changes: 'same' },
    }),
  ),
  {
    name: 'does not start a node that does not answer',
    params: { ...inDefault({}), started: ['node002'] },
    hosts: { node002: { answers: { 'systemctl show --property=ActiveState -- etcd': { lost: true } } } },
    expect: { changes: 'same' },
  },
  {
    name: 'in check mode, does not start a failed etcd that a skipped change would have restarted',
    params: { ...inDefault({}), started: BOTH },
    hosts: { node001: nodeWith('failed'), node002: nodeWith('failed') },
    assumed: [restartOf('node001')],
    expect: { changes: startsNode002.changes },
  },
];
