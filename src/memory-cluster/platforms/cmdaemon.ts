// Simulates BCM by running the practice cluster's CMDaemon stand-in on in-memory machines, with the delays from the
// vendor's article.

import { CURRENT_ETCD } from '../../lab/image/files.ts';
import type { ApiServer } from '../../lab/standin/cmdaemon/api-server.ts';
import { environmentModules } from '../../lab/standin/cmdaemon/environment-module.ts';
import { CERTIFICATE_DIR, UNIT_PATH, UNIT_RECORD } from '../../lab/standin/cmdaemon/etcd-unit.ts';
import type { CertificateAuthority, ManagedNode } from '../../lab/standin/cmdaemon/managed-node.ts';
import type { NodeFile } from '../../lab/standin/cmdaemon/node-file.ts';
import { Reconciler } from '../../lab/standin/cmdaemon/reconciler.ts';
import { ETCD_CLUSTER, type State } from '../../lab/standin/state.ts';
import type { Store } from '../../lab/standin/store.ts';
import { type ExcludeList, isExcluded, parseExcludeList } from '../../platforms/bcm/exclude-list.ts';
import { RELEASE_FILE } from '../../platforms/bcm/version.ts';
import { API_SERVER_UNIT, etcdServersOn, installApiServer } from '../api-server.ts';
import { AUTHORITY, certificateOfHost, MEMBER_KEY } from '../certificates.ts';
import type { ClusterClock } from '../clock.ts';
import type { Disk } from '../disk.ts';
import { ETCD_UNIT, type Machine } from '../machine.ts';

const MONITOR_EVERY_MS = 1000;
const RESTART_MS = 1000;
const REBOOT_MS = 10_000;

/** Starts CMDaemon. The first machine is the head node. */
export function startCmDaemon(
  store: Store & { readonly state: State },
  machines: readonly [Machine, ...Machine[]],
  clock: ClusterClock,
  apiServer: ApiServer = apiServerOn(machines[0]),
): void {
  for (const machine of machines.slice(1)) installImage(machine, store.state);
  const nodes = machines.map(machine => managedNode(machine, clock, store.state));
  const reconciler = new Reconciler(store, nodes, authority, apiServer, clock);
  store.watch(() => void reconciler.stateChanged(), new AbortController().signal);

  const seenBoots = new Map<Machine, string>();
  const monitor = (): void => {
    for (const machine of machines) {
      const { name, isReachable, bootId, pids } = machine;
      if (seenBoots.has(machine) && (!isReachable || seenBoots.get(machine) !== bootId)) {
        seenBoots.delete(machine);
        void reconciler.heard(name, 'down');
      } else if (isReachable) {
        if (!seenBoots.has(machine)) void reconciler.heard(name, 'up');
        seenBoots.set(machine, bootId);
        void reconciler.heard(name, pids.has(ETCD_UNIT) ? 'running' : 'stopped');
      }
    }
    clock.after(MONITOR_EVERY_MS, monitor);
  };
  monitor();
}

function managedNode(machine: Machine, clock: ClusterClock, state: State): ManagedNode {
  const { name, disk } = machine;
  const image = new Set(disk.below('/').keys());
  const ifReachable = async (action: () => void): Promise<boolean> => {
    if (!machine.isReachable) return false;
    action();
    return true;
  };
  return {
    name,
    inspect: async () => {
      if (!machine.isReachable) return undefined;
      const certificate =
        disk.find(machine.etcdFlags.get('cert-file') ?? `${CERTIFICATE_DIR}/member.pem`) !== undefined;
      const unit = disk.text(UNIT_PATH);
      return {
        unit: unit && (disk.text(UNIT_RECORD) ?? unit),
        running: machine.pids.has(ETCD_UNIT),
        certificate,
        bootId: machine.bootId,
      };
    },
    writeFiles: files => ifReachable(() => writeFiles(machine, files)),
    installUnit: ({ spool, user, files, environmentModules }) =>
      ifReachable(() => {
        disk.makeDirectory(spool, 0o700);
        if (user !== undefined && !disk.find(UNIT_PATH)) disk.setOwner(spool, user);
        writeFiles(machine, [...files, ...environmentModules]);
        machine.reloadUnits();
      }),
    restart: async () => {
      if (!(await ifReachable(() => machine.stop(ETCD_UNIT)))) return undefined;
      await new Promise<void>(resolve => clock.after(RESTART_MS, resolve));
      if (machine.isOn) machine.start(ETCD_UNIT);
      if (!machine.isReachable) return undefined;
      return machine.pids.has(ETCD_UNIT) ? 'running' : 'died';
    },
    stop: () => ifReachable(() => machine.stop(ETCD_UNIT)),
    reboot: async () => {
      if (await ifReachable(() => machine.powerOff())) clock.after(REBOOT_MS, () => machine.powerOn());
    },
    switchOn: () => void clock.after(REBOOT_MS, () => machine.powerOn()),
    setInInstaller: isInInstaller =>
      ifReachable(() => {
        if (isInInstaller) machine.enterInstaller();
        else machine.installer = undefined;
      }),
    synchronize: excludes =>
      ifReachable(() => {
        deleteSurplus(disk, image, parseExcludeList(excludes));
        machine.reloadUnits();
      }),
    wipe: () =>
      ifReachable(() => {
        machine.stop(ETCD_UNIT);
        disk.wipe();
        machine.clearJournal();
        machine.reloadUnits();
        installImage(machine, state);
      }),
  };
}

/** Deletes what is neither in the image nor excluded. A directory stays if something in it does. */
function deleteSurplus(disk: Disk, image: ReadonlySet<string>, excludes: ExcludeList): void {
  for (const [name, { kind }] of [...disk.below('/')].toReversed()) {
    const path = `/${name}`;
    const isDirectory = kind === 'directory';
    const stays = image.has(name) || isExcluded(excludes, isDirectory ? `${path}/` : path);
    if (!stays && (!isDirectory || disk.names(path).length === 0)) disk.remove(path);
  }
}

/** Installs the nodes' software image, which has etcd, its environment module and the certificate directory. */
function installImage(machine: Machine, { site, bcmVersion }: State): void {
  if (site.includes('etcd-user')) machine.users.add('etcd');
  machine.disk.makeDirectory(CERTIFICATE_DIR);
  machine.disk.writeText(RELEASE_FILE, `Cluster Manager ${bcmVersion}\n`);
  writeFiles(
    machine,
    ['etcd', 'etcdctl'].map(name => ({ path: `${CURRENT_ETCD}/bin/${name}`, text: 'a program', mode: 0o755 })),
  );
  const endpoints = [`https://${machine.address}:2379`];
  writeFiles(
    machine,
    environmentModules({ cluster: ETCD_CLUSTER, version: machine.installedVersion, endpoints, site }),
  );
}

const authority: CertificateAuthority = {
  prepare: async () => {},
  issue: async ({ cluster, certificate, key, node, ip }) => [
    { path: `${CERTIFICATE_DIR}/etcdca-${cluster}.pem`, text: AUTHORITY, mode: 0o644 },
    { path: key, text: MEMBER_KEY, mode: 0o600 },
    { path: certificate, text: certificateOfHost({ name: node, address: ip }), mode: 0o644 },
  ],
};

/** The API server of BCM 9 is a unit on the head node, whose list of members CMDaemon keeps up to date. */
function apiServerOn(head: Machine): ApiServer {
  return {
    followsMembers: true,
    etcdServers: async () => etcdServersOn(head),
    setEtcdServers: async urls => {
      const isOther = etcdServersOn(head).join() !== urls.join();
      installApiServer(head, urls);
      return isOther;
    },
    restart: async () => {
      head.stop(API_SERVER_UNIT);
      head.start(API_SERVER_UNIT);
    },
  };
}

function writeFiles({ disk }: Machine, files: readonly NodeFile[]): void {
  for (const { path, text, mode, user } of files) disk.writeText(path, text, mode, user);
}
