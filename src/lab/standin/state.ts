// The state of the CMDaemon stand-in, kept in one JSON file. cmsh changes the objects and CMDaemon the rest, both under
// the lock in store.ts.
import { etcdClusterOf, type SiteTraits } from '../site/traits.ts';

/** The path of the state file on the head node. */
export const STATE_FILE = '/var/spool/cmd/state.json';

/** How cmsh reports errors. The real cmsh's behaviour is unknown, so tests run under each profile. */
export type Profile = 'strict' | 'lax' | 'silent';

export type Value = string | number | boolean | readonly string[];

/** A kind of object, by the name of the mode that holds it. */
export type ObjectKind = 'device' | 'category' | 'configurationoverlay' | 'etcd';

/** A role; its properties are in properties.ts. */
export interface Role {
  name: string;
  values: Record<string, Value>;
}

/** A device, category, overlay or etcd cluster. The keys of `values` are cmsh's property names. */
export interface CmObject {
  name: string;
  values: Record<string, Value>;
  roles: Role[];
}

export interface EventRecord {
  /** The event's sequence number, which counts up from 1 without gaps. */
  sequence: number;
  /** Milliseconds since the epoch. */
  timeMs: number;
  level: 'notice' | 'warning';
  /** The host the event is about. */
  host: string;
  text: string;
}

/** Switches that make the stand-in misbehave; all off in a new lab. */
export interface Faults {
  /** cmsh can't reach CMDaemon. */
  notConnected: boolean;
  /** Event lines appear in cmsh's output, even with `--hide-events`. */
  eventsInOutput: boolean;
  /** Multiplies all delays. 0 means that CMDaemon never acts on a commit. */
  slowdown: number;
  /** The least number of seconds between a commit and the stop or restart that it causes. */
  delay: number;
  /** Certificates are requested and never issued. */
  certificateNeverIssued: boolean;
  /** The node whose etcd stays down when all peers are restarted together, or '' for none. */
  peerStaysDown: string;
  /** CMDaemon leaves an exited etcd down, which the real one never does. This keeps a member stopped for an exercise. */
  givesUp: boolean;
  /** A commit reports success and drops the change of its first property. */
  commitLosesChange: boolean;
  /** Lists of nodes are printed as ranges. */
  collapsedRanges: boolean;
  /** Cells of `list` are cut at this width, ending in `+`; 0 is off. */
  cellWidth: number;
  /** Tables come without their two header lines. */
  noHeaders: boolean;
  /**
   * A change, as `overlay:property:value`, that another user makes just before the next commit. It is then reset to '',
   * which means none.
   */
  otherEditor: string;
}

/** CMDaemon's record of a node's last boot, and of any pending reboot or installer confirmation. */
export interface BootRecord {
  /** The kernel's ID of the last boot that finished provisioning, or '' if there was none yet. */
  provisionedBoot: string;
  /** A reboot or an image update that cmsh asked for and that is still pending. */
  wanted: '' | 'reboot' | 'reset' | 'on' | 'imageupdate';
  /** The state of the confirmation that a FULL install of a data node requires. It lasts until the node goes down. */
  installer: '' | 'waiting' | 'confirmed' | 'denied';
  /** The ID of the boot whose FULL install has failed, if one has. */
  failedBoot?: string;
  /** The ID of the last boot that has ended in the installer's maintenance mode. */
  maintenanceBoot?: string;
}

export interface State {
  format: 1;
  /** The nodes on which cmsh has asked for a reset of the service etcd. */
  resets?: string[];
  /** True if the nodes can be switched on from the head node. Those of a practice cluster cannot. */
  canSwitchOn?: boolean;
  /** True once CMDaemon has started the etcd clusters for the first time. */
  bootstrapped: boolean;
  site: SiteTraits;
  profile: Profile;
  /** Multiplies the delays shown in the vendor's article; 1 is real time. */
  scale: number;
  etcdVersion: string;
  /** The version of BCM, such as `9.2`. */
  bcmVersion: string;
  /** The hostname of the active head node. */
  headNode: string;
  objects: Record<ObjectKind, CmObject[]>;
  /** Boot records by node name. A node that never booted has none. */
  boots: Record<string, BootRecord>;
  events: EventRecord[];
  /** The number of commits that changed something. Tests use it to detect work that was done twice. */
  commits: number;
  /** The number that the next certificate request gets. */
  nextRequest: number;
  faults: Faults;
}

/** The default name of the etcd cluster, as in the vendor's article. */
export const ETCD_CLUSTER = etcdClusterOf([]);
/** Returns the name of the overlay that holds the API server hosts in BCM 10 and 11. */
export const controlPlaneOverlayOf = (site: SiteTraits): string => `${etcdClusterOf(site)}-master`;

/** These devices exist only in cmsh. */
const NODES_WITHOUT_ROLES = [
  { name: 'lite01', ip: '10.141.9.1', type: 'LiteNode' },
  { name: 'cloud01', ip: '10.141.9.2', type: 'CloudNode' },
];

/** True if the device has the submode `roles`, and CMDaemon manages its services. */
export const hasRoles = ({ values }: CmObject): boolean =>
  !NODES_WITHOUT_ROLES.some(({ type }) => type === values.type);

const NO_FAULTS: Faults = {
  notConnected: false,
  eventsInOutput: false,
  slowdown: 1,
  delay: 1,
  certificateNeverIssued: false,
  peerStaysDown: '',
  givesUp: false,
  commitLosesChange: false,
  collapsedRanges: false,
  cellWidth: 0,
  noHeaders: false,
  otherEditor: '',
};

/**
 * The state of a cluster that was just installed: `members` carry the role Etcd::Host through the overlay
 * of their cluster, and nothing runs yet.
 */
export function initialState(options: {
  nodes: readonly { name: string; ip: string }[];
  headnode: { name: string; ip: string };
  secondHeadnode?: { name: string; ip: string };
  members: readonly string[];
  site?: SiteTraits;
  profile: Profile;
  scale: number;
  etcdVersion: string;
  bcmVersion: string;
  /** The hosts with API servers as static pods; none with BCM 9. */
  controlPlane?: readonly string[] | undefined;
  ports?: EtcdPorts;
}): State {
  const { headnode, secondHeadnode, nodes, members, site = [] } = options;
  const cluster = etcdClusterOf(site);
  const role = etcdHostRole(options.ports, site);
  const withOwnRole = site.includes('device-role') ? members[0] : undefined;
  const category = site.includes('list-cuts-cells') ? 'Kubernetes nodes of the first rack' : 'default';
  const devices = [
    withApiServer(device(headnode, 'HeadNode', ''), options.controlPlane === undefined),
    ...(secondHeadnode === undefined ? [] : [device(secondHeadnode, 'HeadNode', '')]),
    ...nodes.map(node => device(node, 'PhysicalNode', category, members.includes(node.name))),
    ...(site.includes('nodes-without-roles') ? NODES_WITHOUT_ROLES.map(node => device(node, node.type, '')) : []),
  ];
  devices.find(({ name }) => name === withOwnRole)?.roles.push(structuredClone(role));
  const hasOtherForms = site.includes('cmsh-forms');
  return {
    format: 1,
    bootstrapped: false,
    site,
    profile: options.profile,
    scale: options.scale,
    etcdVersion: options.etcdVersion,
    bcmVersion: options.bcmVersion,
    headNode: headnode.name,
    objects: {
      device: devices,
      category: [{ name: category, values: { installmode: 'AUTO' }, roles: [] }],
      configurationoverlay: [
        {
          name: `${cluster}-etcd`,
          values: {
            revision: '',
            allheadnodes: false,
            priority: 500,
            nodes: members.filter(name => name !== withOwnRole),
            categories: [],
          },
          roles: [role],
        },
        ...(options.controlPlane === undefined ? [] : [controlPlaneOverlay(options.controlPlane, site)]),
      ],
      etcd: [{ name: cluster, values: { revision: '' }, roles: [] }],
    },
    boots: {},
    events: [],
    commits: 0,
    nextRequest: 48,
    faults: { ...NO_FAULTS, collapsedRanges: hasOtherForms, eventsInOutput: hasOtherForms },
  };
}

function device(host: { name: string; ip: string }, type: string, category: string, datanode = false): CmObject {
  return {
    name: host.name,
    values: {
      type,
      mac: macFor(host.ip),
      ip: host.ip,
      category,
      installmode: '',
      nextinstallmode: '',
      datanode,
      status: 'DOWN',
    },
    roles: [],
  };
}

/** Derives a locally administered MAC address from the IPv4 address, so that a host keeps it across power cycles. */
export function macFor(ip: string): string {
  const bytes = ip.split('.').map(byte => Number(byte).toString(16).padStart(2, '0').toUpperCase());
  return ['02', '00', ...bytes].join(':');
}

/** Gives a host the role Kubernetes::ApiServer if `has` is set. BCM 9 has this separate role for the API server. */
const withApiServer = (host: CmObject, has: boolean): CmObject =>
  has ? { ...host, roles: [{ name: 'Kubernetes::ApiServer', values: { revision: '' } }] } : host;

function controlPlaneOverlay(nodes: readonly string[], site: SiteTraits): CmObject {
  return {
    name: controlPlaneOverlayOf(site),
    values: { revision: '', allheadnodes: false, priority: 510, nodes: [...nodes], categories: [] },
    roles: [{ name: 'Kubelet', values: { revision: '', controlplane: true } }],
  };
}

/** The ports on which etcd listens. */
export interface EtcdPorts {
  readonly client: number;
  readonly peer: number;
}

/** Returns the role Etcd::Host with the defaults shown in section 7 of the vendor's article. */
export function etcdHostRole({ client, peer }: EtcdPorts = { client: 2379, peer: 2380 }, site: SiteTraits = []): Role {
  return {
    name: 'Etcd::Host',
    values: {
      revision: '',
      type: 'EtcdHostRole',
      addservices: true,
      membercertificate: '',
      membercertificatekey: '',
      etcdcluster: etcdClusterOf(site),
      membername: site.includes('member-names') ? 'etcd-$hostname' : '$hostname',
      spool: '/var/lib/etcd',
      listenclienturls: [`https://0.0.0.0:${client}`],
      listenpeerurls: [`https://0.0.0.0:${peer}`],
      advertiseclienturls: [`https://$ip:${client}`],
      advertisepeerurls: [`https://$ip:${peer}`],
      snapshotcount: 5000,
      options: [],
      debug: false,
    },
  };
}

/** The empty state that cmsh uses if it cannot reach CMDaemon. */
export const NO_STATE: State = initialState({
  nodes: [],
  headnode: { name: 'headnode', ip: '' },
  members: [],
  profile: 'strict',
  scale: 1,
  etcdVersion: '',
  bcmVersion: '',
});
