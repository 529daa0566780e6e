import { posix } from 'node:path';
import type { EtcdCluster } from '../../core/cluster.ts';
import { type Choice, runAgain } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { parseOptions } from '../../etcd/model/settings.ts';
import type { Layout, Overrides } from '../description.ts';
import { repeatedInputs } from '../description.ts';
import { CmshReading, readAhead, Unreadable } from './client/cmsh.ts';
import { nodesWithApiServer } from './control-plane.ts';
import { type Device, type EffectiveRole, winningRole } from './devices.ts';
import { CLUSTER_FLAGS, readEtcdClusterObject } from './etcd-cluster.ts';
import { withEtcdAddresses } from './etcd-network.ts';
import {
  type EtcdRole,
  LEARNERS_SUFFIX,
  type RoleSource,
  TRIAL_SUFFIX,
  urlOn,
  withoutTrialSuffix,
} from './etcd-role.ts';
import { assumedOverlays, sameName } from './overlay.ts';
import { readSiteLists } from './provisioning.ts';
import { readOverlay } from './read-overlay.ts';
import { afterUnassignments } from './roles/device-role.ts';
import { learnerOptions } from './roles/learner-options.ts';
import { roleHint } from './roles/role-hint.ts';
import type { RolesByDevice } from './roles/site-roles.ts';
import {
  readDevices,
  readEffectiveRoles,
  readEtcdRoleOf,
  readInterfaces,
  readOverlayNames,
  readProvisioning,
} from './session.ts';

const SEE_OVERLAYS: Choice = { purpose: 'To see the overlays', command: 'cmsh -c "configurationoverlay; list"' };

type Params = Required<Overrides>;

const NO_OVERRIDES = {
  overlay: '',
  learners_overlay: '',
  data_dir: '',
  certificate_dir: '',
  api_hosts: [],
  urls_of: [],
  cmsh: 'cmsh',
};

/** The article's directory for certificates. It applies if neither the role nor the mode `etcd` names one. */
const CERTIFICATE_DIR = '/cm/local/apps/etcd/var/etc';

/** Reads how BCM runs a cluster. `probe` is the active head node. */
export async function describeOverlays(probe: Probe, cluster: EtcdCluster, overrides: Overrides): Promise<Layout> {
  const given = { ...NO_OVERRIDES, ...overrides, etcd_cluster: cluster.name };
  try {
    return await describe(probe, cluster, given);
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    throw new Failure('bcm-refused', error.message, {
      choices: [SEE_OVERLAYS],
    });
  }
}

async function describe(probe: Probe, cluster: EtcdCluster, given: Params): Promise<Layout> {
  const cmsh = new CmshReading(probe, given.cmsh, 'cluster');
  readAhead(readOverlayNames(cmsh));
  const devices = await readDevices(cmsh);
  const present = await readEffectiveRoles(
    cmsh,
    devices.map(device => device.name),
  );
  const roles = afterUnassignments(present, probe.assumed, 'Etcd::Host');
  readAheadForRoles(cmsh, roles, given);
  if (probe.readPolicy === 'dry-run' && !probe.keepsAnswers) readAheadForPlan(probe, devices, roles, given);
  const nodeRoles = await Promise.all(
    devices.map(async device => await roleOn(device, roles.get(device.name) ?? [], cmsh)),
  );
  const members = nodeRoles.filter(({ role }) => role?.etcdCluster === given.etcd_cluster);
  const overlay = given.overlay || (await findOverlay(given, members, cmsh));
  const role = await readEtcdRoleOf(cmsh, { from: 'overlay', name: overlay });
  if (role?.etcdCluster !== given.etcd_cluster) throw await noOverlay(given, role, cmsh);
  const learners = given.learners_overlay || `${overlay}${LEARNERS_SUFFIX}`;
  const trial = `${overlay}${TRIAL_SUFFIX}`;
  const nodes = members.map(({ device }) => device.name);
  const [learnersRole, voting, joining, addressed, api_hosts, shared] = await Promise.all([
    readEtcdRoleOf(cmsh, { from: 'overlay', name: learners }),
    nodesNamedBy(cmsh, overlay),
    nodesNamedBy(cmsh, learners),
    withEtcdAddresses(
      cmsh,
      devices,
      members.map(({ device }) => device),
      given.urls_of,
    ),
    apiHosts(cmsh, given, roles, nodes),
    readEtcdClusterObject(cmsh, given.etcd_cluster),
  ]);
  refuseOtherSettings(learners, learnersRole, { name: overlay, role });
  const ownRoles = new Map(members.map(member => [member.device.name, member.role]));
  const urlsOf = (urls: (of: EtcdRole) => readonly string[]): Record<string, string[]> =>
    Object.fromEntries(
      addressed.map(device => [device.name, urls(ownRoles.get(device.name) ?? role).map(url => urlOn(url, device))]),
    );
  const peerUrls = urlsOf(({ advertisePeerUrls }) => advertisePeerUrls);
  const isOtherSource = ({ role: name, from, source }: EffectiveRole): boolean =>
    sameName(name, 'Etcd::Host') && !(from === 'overlay' && [overlay, learners, trial].includes(source));
  const taken = nodeRoles.filter(({ role: own }) => own && own.etcdCluster !== given.etcd_cluster);
  const onTrial = members.flatMap(({ device, source }) => (source?.name === trial ? [device.name] : []));
  const bound = nodes.filter(node => ![...voting, ...joining, ...onTrial].includes(node));
  const unlike = members.filter(({ role: own }) => JSON.stringify(own) !== JSON.stringify(role));
  const assumed = assumedOverlays(probe);
  const nodesBy = (name: string, now: readonly string[]) =>
    assumed.has(name) ? (assumed.get(name)?.nodes ?? []) : now;
  const joiningNodes = nodesBy(learners, joining);
  const roleFlags = parseOptions(role.options);
  const [dataDir, walDir] = [given.data_dir || role.dataDir, roleFlags.get('wal-dir') ?? ''];
  const certificate = role.certificate || shared.certificate;
  // The two flags must fit each other, so they cannot be changed in different places.
  const isOverridden = [...CLUSTER_FLAGS.keys()].some(flag => roleFlags.has(flag));
  const otherSourcesOf = (node: string): RoleSource[] =>
    (roles.get(node) ?? []).filter(isOtherSource).map(({ from, source: name }) => ({ from, name }));
  const withOtherRole = nodes.filter(node => otherSourcesOf(node).length > 0);
  const others = new Map(nodes.flatMap(otherSourcesOf).map(source => [`${source.from} ${source.name}`, source]));
  const differing = unlike.flatMap(({ source }) =>
    source && others.has(`${source.from} ${source.name}`) ? [source] : [],
  );
  return {
    etcd_cluster: given.etcd_cluster,
    platform: 'bcm',
    overlay,
    learners_overlay: learners,
    data_dir: dataDir,
    wal_dir: walDir,
    data_dirs: Object.fromEntries(devices.map(({ name }) => [name, dataDir])),
    wal_dirs: Object.fromEntries(devices.map(({ name }) => [name, walDir])),
    member_names: firstOfEach(urlsOf(({ memberName }) => [memberName])),
    certificate_dir: given.certificate_dir || (certificate ? posix.dirname(certificate) : CERTIFICATE_DIR),
    options: [...role.options],
    learner_options: learnerOptions(role.options, learnersRole?.options ?? []),
    cluster_options: isOverridden ? {} : shared.flags,
    ...repeatedInputs(cluster, {
      overlay: given.overlay,
      learners_overlay: given.learners_overlay,
      spool: given.data_dir,
    }),
    peer_urls: firstOfEach(peerUrls),
    all_peer_urls: peerUrls,
    client_urls: firstOfEach(urlsOf(({ advertiseClientUrls }) => advertiseClientUrls)),
    api_hosts,
    nodes,
    configured_nodes: [...nodesBy(overlay, voting), ...bound].filter(node => !joiningNodes.includes(node)),
    joining_nodes: [...joiningNodes],
    trial_nodes: [...nodesBy(trial, onTrial)],
    differing_nodes: unlike.map(({ device }) => device.name),
    disabled_nodes: [],
    free_nodes: nodeRoles.flatMap(({ device, source }) => (source || device.kind === 'head' ? [] : [device.name])),
    taken_nodes: taken.map(({ device }) => device.name),
    taken_urls: taken.flatMap(({ device, role: own }) =>
      (own?.advertisePeerUrls ?? []).map(url => urlOn(url, device).replace(/(?<!\d)\d+$/, '')),
    ),
    bound_nodes: bound,
    other_role_nodes: withOtherRole,
    other_roles: Object.fromEntries(withOtherRole.map(node => [node, otherSourcesOf(node)])),
    role_hint: roleHint({ overlay, unnamed: bound, others: [...others.values()], differing }),
  };
}

const firstOfEach = (urls: Readonly<Record<string, readonly string[]>>): Record<string, string> =>
  Object.fromEntries(Object.entries(urls).map(([node, [first = '']]) => [node, first]));

async function apiHosts(
  cmsh: CmshReading,
  { api_hosts: given }: Params,
  roles: ReadonlyMap<string, readonly EffectiveRole[]>,
  members: readonly string[],
): Promise<string[]> {
  if (given.length > 0) return given.filter(host => host !== 'none');
  const named = await nodesWithApiServer(roles, question => cmsh.tryToAsk(question));
  // Always include this head node, because BCM may list the one that is now passive.
  return [...new Set([cmsh.probe.name, ...(named.length > 0 ? named : members)])];
}

/** A node with its etcd role, if it has one. */
interface NodeRole {
  readonly device: Device;
  readonly source?: RoleSource;
  readonly role?: EtcdRole | undefined;
}

async function roleOn(device: Device, roles: readonly EffectiveRole[], cmsh: CmshReading): Promise<NodeRole> {
  const winner = winningRole(roles, 'Etcd::Host');
  if (!winner) return { device };
  const source = { from: winner.from, name: winner.source };
  const role = await readEtcdRoleOf(cmsh, source);
  return { device, source, role };
}

/** Returns all overlays that have the etcd role, including those without nodes. */
export async function etcdOverlays(
  cmsh: CmshReading,
): Promise<readonly { readonly name: string; readonly role: EtcdRole }[]> {
  const names = await readOverlayNames(cmsh);
  const found = await Promise.all(
    names.map(async name => ({ name, role: await readEtcdRoleOf(cmsh, { from: 'overlay', name }) })),
  );
  return found.flatMap(({ name, role }) => (role ? [{ name, role }] : []));
}

async function nodesNamedBy(cmsh: CmshReading, overlay: string): Promise<readonly string[]> {
  return (await readOverlay(cmsh, overlay, [], 'Etcd::Host'))?.nodes ?? [];
}

/** Begins the reads that a site with one etcd cluster will need, before the settings of the roles confirm that. */
function readAheadForRoles(cmsh: CmshReading, roles: RolesByDevice, given: Params): void {
  const winners = [...roles].flatMap(([node, all]) => {
    const role = winningRole(all, 'Etcd::Host');
    return role ? [{ node, ...role }] : [];
  });
  const nodes = winners.map(({ node }) => node);
  readAhead(readInterfaces(cmsh, nodes), apiHosts(cmsh, given, roles, nodes));
  for (const { from, source } of winners) if (from === 'overlay') readAhead(nodesNamedBy(cmsh, source));
  readAhead(readEtcdClusterObject(cmsh, given.etcd_cluster));
}

/** A dry run that is about certain nodes goes on to read how they and the members are provisioned. */
function readAheadForPlan(head: Probe, devices: readonly Device[], roles: RolesByDevice, { urls_of }: Params): void {
  if (urls_of === 'all' || urls_of.length === 0) return;
  for (const device of devices.filter(({ kind }) => kind === 'node')) {
    const isMember = winningRole(roles.get(device.name) ?? [], 'Etcd::Host') !== undefined;
    if (isMember) readAhead(readSiteLists(head, device));
    else if (urls_of.includes(device.name)) readAhead(readProvisioning(new CmshReading(head), device.name));
  }
}

/**
 * Finds the overlay that gives the members their etcd role. If there are no members, as during a restore, it finds the
 * overlay that would do so.
 */
async function findOverlay(given: Params, members: readonly NodeRole[], cmsh: CmshReading): Promise<string> {
  const { etcd_cluster: cluster, learners_overlay } = given;
  // The learners' overlay is also known by its name, because its option may have been forgotten.
  const isOfMembers = (name: string, role: EtcdRole): boolean =>
    !role.joinsExisting && name !== learners_overlay && !name.endsWith(LEARNERS_SUFFIX);
  const starting = members.flatMap(({ source, role }) =>
    source?.from === 'overlay' && role && isOfMembers(source.name, role) ? [withoutTrialSuffix(source.name)] : [],
  );
  const empty = async () =>
    (await etcdOverlays(cmsh)).flatMap(({ name, role }) =>
      role.etcdCluster === cluster && isOfMembers(name, role) ? [withoutTrialSuffix(name)] : [],
    );
  const names = [...new Set(starting.length > 0 ? starting : await empty())];
  const [first, second] = names;
  if (first === undefined) return `${cluster}-etcd`;
  if (second === undefined) return first;
  throw new Failure(
    'bcm-refused',
    `several overlays start members of the etcd cluster ${cluster}: ${names.join(', ')}`,
    {
      note: `choose the one for new members: -e overlay=${first}`,
    },
  );
}

/** Explains why the overlay cannot be used, and suggests another. */
async function noOverlay(
  { etcd_cluster, overlay }: Params,
  role: EtcdRole | undefined,
  cmsh: CmshReading,
): Promise<Failure> {
  const others = (await etcdOverlays(cmsh)).filter(other => !other.role.joinsExisting);
  const fitting = others.find(other => other.role.etcdCluster === etcd_cluster);
  const shown = others.map(other => `${other.name} (etcd cluster ${other.role.etcdCluster})`).join(', ');
  let why = `BCM has no overlay ${overlay} that starts etcd`;
  if (overlay === '') why = `no overlay of BCM starts members of an etcd cluster ${etcd_cluster}`;
  else if (role)
    why = `the overlay ${overlay} starts members of the etcd cluster ${role.etcdCluster}, not of ${etcd_cluster}`;
  const say = fitting ? `-e overlay=${fitting.name}` : `-e etcd_cluster=${others[0]?.role.etcdCluster}`;
  return new Failure('bcm-refused', `${why}; overlays with etcd: ${shown || 'none'}`, {
    choices: [others.length === 0 ? SEE_OVERLAYS : runAgain(say)],
  });
}

/**
 * Throws if the learners' overlay has different settings from the main one. It was cloned when the first learner was
 * added, and the original may have changed since.
 */
function refuseOtherSettings(learners: string, role: EtcdRole | undefined, of: { name: string; role: EtcdRole }): void {
  const same =
    !role ||
    (role.etcdCluster === of.role.etcdCluster &&
      role.dataDir === of.role.dataDir &&
      role.advertisePeerUrls.join() === of.role.advertisePeerUrls.join());
  if (same) return;
  throw new Failure('bcm-refused', `the overlay ${learners} would start etcd with other settings than ${of.name}`, {
    choices: [
      {
        purpose: 'Remove it, so that quorate clones it again',
        command: `cmsh -c "configurationoverlay; remove ${learners}; commit"`,
      },
    ],
  });
}
