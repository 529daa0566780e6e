import { offer } from '../../core/commands/choice.ts';
import { onNode } from '../../core/manual-steps.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { NO_NODES, type Platform } from '../platform.ts';
import { etcdAsUnit } from '../systemd/unit.ts';
import { CmshReading } from './client/cmsh.ts';
import { whyNotUp } from './client/installer.ts';
import { switchOn } from './client/power.ts';
import { BCM_DIRECTORIES, SHARED_STORAGE } from './cluster.ts';
import { readReactionMs } from './commits/pace.ts';
import { readServiceLog } from './commits/service-log.ts';
import { consequencesOf, outageOfEdit } from './configuration/consequences.ts';
import { commandToPutBack } from './configuration/put-back.ts';
import { readConfiguration } from './configuration/read-configuration.ts';
import { keepsDataAtBoot, locateData } from './data-protection.ts';
import { describeOverlays } from './describe.ts';
import { stateQuery } from './devices.ts';
import { devicesByAddress } from './etcd-network.ts';
import { PACKAGED_ETCDCTL, requireEtcdPackage } from './etcd-package.ts';
import { kubeadmManage } from './kubeadm-manage.ts';
import { bcmSteps } from './manual-steps.ts';
import { groupReader } from './node-groups.ts';
import { findBootObstacles, howToKeep, whyBcmMayDelete } from './provisioning.ts';
import { readOtherRoles } from './roles/other-roles.ts';
import { readBcmSite } from './site.ts';

/** Bright Cluster Manager writes the unit `etcd` on the nodes that have the role Etcd::Host, and starts it. */
export const bcm: Platform = {
  ...etcdAsUnit,
  starter: 'BCM',
  steps: 'bcm',
  instead: {
    'rotate-authority':
      "BCM owns this authority and issues the members' certificates itself, so it would undo the change at the next installation of a node. Ask the vendor's support for its procedure",
  },
  traits: {
    starts_members: true,
    has_head_node: true,
    writes_settings: true,
    fences_absent_nodes: true,
    restarts_learners: true,
    updates_api_servers: true,
    stores_options: false,
    local_api_servers: false,
  },
  describe: describeOverlays,
  addresses: devicesByAddress,
  async readNodes(probe, { hosts }, { cmsh, roles }) {
    const [head] = ['headnode', 'passive_headnode'].flatMap(group => probe.group(group));
    const here = hosts.values().find(({ connection }) => connection === 'local')?.name ?? probe.group('headnode')[0];
    const isAskable = here !== undefined && cmsh !== undefined;
    const site = isAskable ? await readBcmSite(otherHost(probe, here), cmsh, [...hosts.keys()], roles) : NO_NODES;
    return head === undefined ? site : { ...site, apiHosts: [head, ...site.apiHosts] };
  },
  async whyOutOfContact(node) {
    const [head = node.name] = node.group('headnode');
    const state = await new CmshReading(otherHost(node, head)).tryToAsk(stateQuery(node.name));
    if (state?.status !== 'DOWN') return undefined;
    return {
      text: `BCM lists ${node.name} as DOWN, although it answers ssh`,
      repair: offer('To check its CMDaemon', onNode(node, 'systemctl status cmd')),
    };
  },
  readOtherRoles,
  controlHosts: probe => probe.group('headnode'),
  provisioner: {
    deletion: 'a reboot or `imageupdate -w`',
    whyMayDelete: whyBcmMayDelete,
    howToKeep,
    findBootObstacles,
    keepsDataAtBoot,
    locateData,
    whyNotUp,
    switchOn,
    serviceLog: { owner: 'BCM', modules: ['cmsh_overlay', 'cmsh_etcd_cluster'], read: readServiceLog, readReactionMs },
    groupReader,
    configuration: {
      client: /\bcmsh\b/,
      modules: ['cmsh_overlay', 'cmsh_etcd_cluster', 'cmsh_device'],
      read: readConfiguration,
      consequencesOf,
      outageOfEdit,
      readReactionMs,
      commandToPutBack,
    },
    etcdctl: PACKAGED_ETCDCTL,
  },
  reissuesCertificates: true,
  mayHaveModules: true,
  placeOfSetting: file =>
    `${file?.includes('.service.d/') ? `${file}, or else in ` : ''}the options of the role Etcd::Host`,
  backupDirectory: BCM_DIRECTORIES.backup_dir,
  sharedStorage: SHARED_STORAGE,
  revertsStops: {
    exceptBy: 'cmsh_overlay',
    exceptCommand: /\bcmsh\b/,
    disarmedBy: /\bmask\b[^;]* etcd\b|\bstop\b[^;]* cmd\b|\bcmd stop\b/,
    effect: 'BCM starts it again within seconds',
    advice:
      'to keep it stopped, take the node out of its overlay with `cmsh_overlay`. To copy its data, run the playbook backup-member. For a restart, do the work first, and then use `state: restarted`',
  },
  // A node without a member has the package, but not the environment module.
  spareEtcdctl: PACKAGED_ETCDCTL,
  checkInstallation: requireEtcdPackage,
  apiServerUpdater: kubeadmManage,
  manualSteps: bcmSteps,
  advice: {
    install: nodes => ({
      note: 'update the package cm-etcd in the software image, and then the nodes',
      choices: [{ purpose: 'To update the nodes', command: `cmsh -c "device; imageupdate -w -n ${nodes.join(',')}"` }],
    }),
    correctAddress: node =>
      `BCM takes the address from the role etcd::host and the device, so correct it there: cmsh -c "device; use ${node}; interfaces; list"`,
    onAllNodes: line => `pdsh -a ${line}`,
  },
};
