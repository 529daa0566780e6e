// etcd_site against the practice cluster's cmsh.

import { describe, expect, it } from 'vitest';
import { Unreachable } from '../../../src/core/failure.ts';
import { desiredUnits } from '../../../src/lab/standin/cmdaemon/etcd-unit.ts';
import { applySetting } from '../../../src/lab/standin/cmdaemon/settings.ts';
import { etcdHostRole, type State } from '../../../src/lab/standin/state.ts';
import { runCmsh } from '../../../src/memory-cluster/commands/cmsh.ts';
import { clusterState } from '../../../src/memory-cluster/platforms/bcm-state.ts';
import { memoryStore } from '../../../src/memory-cluster/platforms/bcm-store.ts';
import { etcdSite } from '../../../src/modules/etcd/etcd_site.ts';
import { learnAddresses } from '../../../src/platforms/describe.ts';
import { cmshHost } from '../../support/cmsh-host.ts';
import { settingsPrinted } from '../../support/settings-printed.ts';

const THREE = ['node001', 'node002', 'node003'];
const given = {
  ...{ etcd_cluster: 'kube-default', overlay: '', learners_overlay: '', data_dir: '', certificate_dir: '' },
  api_hosts: [] as string[],
  cmsh: 'cmsh',
};

function site(change: (state: State) => void = () => {}, params: Partial<typeof given> = {}, settings: string[] = []) {
  const store = memoryStore(clusterState(THREE));
  for (const setting of settings) applySetting(store.state, setting);
  change(store.state);
  return etcdSite.observe(cmshHost(store).host, { ...given, ...params });
}

const overlay = (state: State, name = 'kube-default-etcd') => {
  const found = state.objects.configurationoverlay.find(one => one.name === name);
  if (!found) throw new Error(`there is no overlay ${name}`);
  return found;
};
const role = (state: State) => overlay(state).roles[0]?.values ?? {};

/** Adds a second overlay, for the same etcd cluster or another one. */
function add(state: State, name: string, cluster: string, nodes: string[]) {
  const made = etcdHostRole();
  made.values.etcdcluster = cluster;
  state.objects.configurationoverlay.push({
    ...overlay(state),
    name,
    values: { ...overlay(state).values, nodes },
    roles: [made],
  });
}

describe.each([
  [],
  ['profile=lax'],
  ['fault.eventsInOutput=true'],
  ['fault.noHeaders=true', 'fault.collapsedRanges=true'],
])('under %j', (...settings) => {
  it("etcd_site returns the overlays, directories and peer URLs of the article's site", async () => {
    expect(await site(undefined, {}, settings)).toMatchObject({
      ...{ overlay: 'kube-default-etcd', learners_overlay: 'kube-default-etcd-learners', data_dir: '/var/lib/etcd' },
      ...{ nodes: THREE, bound_nodes: [], certificate_dir: '/cm/local/apps/etcd/var/etc' },
      peer_urls: { node001: 'https://10.141.0.1:2380', node004: 'https://10.141.0.4:2380' },
    });
  });

  it('finds an overlay of another name, also without nodes', async () => {
    const renamed = (state: State) => {
      overlay(state).name = 'masters-etcd';
    };
    expect(await site(renamed, {}, settings)).toMatchObject({ overlay: 'masters-etcd', nodes: THREE });
    const emptied = (state: State) => {
      overlay(state).values.nodes = [];
      renamed(state);
    };
    expect(await site(emptied, {}, settings)).toMatchObject({ overlay: 'masters-etcd', nodes: [] });
  });
});

it('etcd_site reads the data directory and URLs from the role, unless parameters override them', async () => {
  const moved = (state: State) => {
    Object.assign(role(state), { spool: '/data/etcd', advertisepeerurls: ['https://$hostname.cluster:12380'] });
  };
  expect(await site(moved)).toMatchObject({
    data_dir: '/data/etcd',
    peer_urls: { node004: 'https://node004.cluster:12380' },
  });
  expect(await site(moved, { data_dir: '/srv/etcd' })).toMatchObject({ data_dir: '/srv/etcd' });
});

it('etcd_site returns the hosts of the Kubernetes API servers', async () => {
  const headNode = ({ objects }: State) => objects.device.find(({ name }) => name === 'headnode');
  const unknown = (state: State) => void Object.assign(headNode(state) ?? {}, { roles: [] });
  expect(await site()).toMatchObject({ api_hosts: ['headnode'] });
  expect(await site(unknown)).toMatchObject({ api_hosts: ['headnode', ...THREE] });
  expect(await site(undefined, { api_hosts: ['none'] })).toMatchObject({ api_hosts: [] });
  const controlPlane = (state: State) => {
    unknown(state);
    const values = { ...overlay(state).values, nodes: ['headnode', 'node004'] };
    const worker = { name: 'Kubelet', values: { controlplane: false } };
    state.objects.configurationoverlay.push(
      { name: 'masters', values: { ...values, priority: 510 }, roles: [{ ...worker, values: { controlplane: true } }] },
      { name: 'workers', values: { ...values, nodes: ['node004', 'node005'] }, roles: [worker] },
    );
  };
  expect(await site(controlPlane)).toMatchObject({ api_hosts: ['headnode', 'node004'] });
  const withOwnRole = (state: State) => {
    unknown(state);
    const values = { ...overlay(state).values, nodes: ['node002'] };
    state.objects.configurationoverlay.push({
      name: 'api',
      values,
      roles: [{ name: 'Kubernetes::ApiServer', values: {} }],
    });
  };
  expect(await site(withOwnRole)).toMatchObject({ api_hosts: ['headnode', 'node002'] });
});

it('etcd_site returns the nodes that get the role through a category as bound_nodes', async () => {
  const byCategory = (state: State) => {
    Object.assign(overlay(state).values, { nodes: ['node001'], categories: ['default'] });
  };
  expect(await site(byCategory)).toMatchObject({ bound_nodes: ['node002', 'node003', 'node004', 'node005'] });
});

it('etcd_site selects the overlay of the requested etcd cluster', async () => {
  const two = (state: State) => add(state, 'events-etcd', 'events', ['node004']);
  expect(await site(two)).toMatchObject({ overlay: 'kube-default-etcd', nodes: THREE });
  expect(await site(two, { etcd_cluster: 'events' })).toMatchObject({ overlay: 'events-etcd', nodes: ['node004'] });
});

it.each<[string, (state: State) => void, Partial<typeof given>, RegExp, string]>([
  [
    'an overlay that does not exist',
    () => {},
    { overlay: 'other' },
    /no overlay other .*overlays with etcd: kube-default-etcd/,
    expect.stringMatching(/^if -e overlay=kube-default-etcd is right, run it again/),
  ],
  [
    'another etcd cluster',
    () => {},
    { etcd_cluster: 'prod' },
    /no overlay .*etcd cluster prod; overlays with etcd/,
    expect.stringMatching(/^if -e etcd_cluster=kube-default is right, run it again/),
  ],
  [
    'several overlays',
    state => add(state, 'more-etcd', 'kube-default', ['node004']),
    {},
    /several overlays .*kube-default-etcd, more-etcd/,
    'choose the one for new members: -e overlay=kube-default-etcd',
  ],
  [
    'learners that would be started otherwise',
    state => {
      add(state, 'kube-default-etcd-learners', 'kube-default', []);
      role(state).spool = '/data/etcd';
    },
    {},
    /kube-default-etcd-learners would start etcd with other settings/,
    'remove it, so that quorate clones it again: cmsh -c "configurationoverlay; remove kube-default-etcd-learners; commit"',
  ],
])('etcd_site refuses %s', async (_what, change, params, message, hint) => {
  await expect(site(change, params)).rejects.toMatchObject({
    code: 'bcm-refused',
    message: expect.stringMatching(message),
    hint,
  });
});

describe('members whose role does not come from the overlay by name', () => {
  const ownRole = (state: State, values = {}) => {
    const { name, values: usual } = etcdHostRole();
    state.objects.device
      .find(device => device.name === 'node001')
      ?.roles.push({ name, values: { ...usual, ...values } });
  };

  it.each<[string, (state: State) => void]>([
    [
      'a role on the device',
      state => {
        ownRole(state);
        overlay(state).values.nodes = THREE.slice(1);
      },
    ],
    ['a role on the device as well', ownRole],
    ['a role on the category', state => state.objects.category[0]?.roles.push(etcdHostRole())],
    [
      'an overlay for the category',
      state => Object.assign(overlay(state).values, { nodes: [], categories: ['default'] }),
    ],
  ])('%s: the command in the hint moves the role to the overlay, and BCM starts etcd as before', async (_, change) => {
    const store = memoryStore(clusterState(THREE));
    change(store.state);
    const units = desiredUnits(store.state);
    const { role_hint = '' } = await etcdSite.observe(cmshHost(store).host, given);
    const [, commands = ''] = /cmsh -c "(.*)"$/.exec(role_hint) ?? [];
    expect(commands).toContain('commit');
    expect(await runCmsh(store, ['-c', commands], commands)).toMatchObject({ code: 0, stderr: '' });
    expect(await etcdSite.observe(cmshHost(store).host, given)).toMatchObject({
      bound_nodes: [],
      other_role_nodes: [],
      role_hint: '',
    });
    expect(desiredUnits(store.state)).toEqual(units);
  });

  it('the hint does not advise unassigning a role that has another data directory', async () => {
    const { role_hint } = await site(state => ownRole(state, { spool: '/data/etcd' }));
    expect(role_hint).toMatch(/of the node node001 has other settings than that of kube-default-etcd/);
    expect(role_hint).not.toContain('unassign');
  });
});

it('etcd_site returns the member names that the role defines', async () => {
  const { member_names } = await site(state => Object.assign(role(state), { membername: 'etcd-$hostname' }));
  expect(member_names).toMatchObject({ node001: 'etcd-node001', node004: 'etcd-node004' });
});

it.each(['10.141.0', '10.142.0'])(
  "with two networks, etcd_site gives a new member an address in the members' network: %s",
  async network => {
    const { host } = cmshHost(memoryStore(clusterState(THREE, { site: ['second-network'] })));
    const stdout = settingsPrinted({
      state: 'active',
      flags: [`--initial-advertise-peer-urls=https://${network}.2:2380`],
    });
    const peer = (name: string) => {
      if (name === 'node001') throw new Unreachable(name, 'it is off');
      return { ...host, name, read: async () => ({ code: 0, stdout, stderr: '', durationMs: 1 }) };
    };
    expect(await etcdSite.observe({ ...host, peer }, given)).toMatchObject({
      peer_urls: { node001: `https://${network}.1:2380`, node004: `https://${network}.4:2380` },
      client_urls: { node004: `https://${network}.4:2379` },
    });
    expect(host.clusterCache.addresses.get('10.142.0.4')).toBe(network === '10.142.0' ? 'node004' : undefined);
  },
);

it("the other addresses of the inventory's hosts are read from BCM, without contacting the hosts", async () => {
  const { host } = cmshHost(memoryStore(clusterState(THREE, { site: ['second-network'] })));
  const listed = new Map([
    ['node003', 'node003'],
    ['10.141.0.3', 'node003'],
  ]);
  await learnAddresses({ ...host, group: () => ['headnode'], hostAt: name => listed.get(name) });
  expect([...host.clusterCache.addresses]).toEqual([['10.142.0.3', 'node003']]);
});
