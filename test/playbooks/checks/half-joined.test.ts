// An addition takes only the steps that its node still needs, and says what is unusual.

import { expect, test } from 'vitest';
import { API_SERVER_UNIT } from '../../../src/memory-cluster/api-server.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { promoteMember } from '../../../src/memory-cluster/membership.ts';
import { addLearner, addVoter, announceLearner, memberOn, removeNode } from '../../support/changes-by-hand.ts';
import { finishJoining } from '../../support/memory-cluster/configured.ts';
import { lead } from './faults.ts';
import { expectSituation, type Situation } from './situations.ts';

const BCM = { platform: 'bcm' } as const;
const ADDITION = { procedure: 'add-member', voters: [1, 2, 3] } as const;
const API_RESTART = 'Announce the restart of the API servers';

function promote(cluster: MemoryCluster, node: string): void {
  promoteMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, node).id);
}

const SITUATIONS: Readonly<Record<string, Situation>> = {
  'under BCM, a learner that runs is only moved and promoted': {
    ...ADDITION,
    cluster: BCM,
    prepare: cluster => addLearner(cluster, 'node003'),
    runs: ["Move node003 to the voters' overlay", 'Wait until BCM runs etcd', 'Promote'],
    skips: ['Add node003 as', 'Start node003 as', 'Take a snapshot before BCM', 'Move leadership', 'Find the API'],
    reports: [],
  },
  "under BCM, a leader in the learners' overlay gives up its leadership before BCM restarts it": {
    ...ADDITION,
    cluster: BCM,
    async prepare(cluster) {
      await addLearner(cluster, 'node003');
      promote(cluster, 'node003');
      await lead(cluster, 'node003');
    },
    runs: ['Take a snapshot before BCM restarts a voter', 'Move leadership away from node003'],
    skips: ['Create the directory', 'Move leadership to', 'Promote'],
    reports: [],
  },
  'under BCM, a voter that was started by hand takes the leadership before BCM restarts the others': {
    ...ADDITION,
    cluster: { ...BCM, voters: 3 },
    async prepare(cluster) {
      await cluster.platform.retire(cluster, cluster.machine('node003'));
      await cluster.pass(90);
      cluster.machine('node003').start();
      await cluster.pass(30);
    },
    runs: ['Take a snapshot before BCM restarts a voter', 'Move leadership to node003'],
    skips: ['Move leadership away'],
    reports: [],
  },
  'under BCM, a learner in the overlay of the voters is promoted without a restart': {
    ...ADDITION,
    cluster: BCM,
    async prepare(cluster) {
      await addLearner(cluster, 'node003');
      await finishJoining(cluster, 'node003');
      await cluster.pass(90);
    },
    runs: ['Promote'],
    skips: ['Wait until BCM runs etcd'],
    reports: [],
  },
  'under BCM, options that only the learners have are named, and no API server is waited for if there is none': {
    ...ADDITION,
    cluster: BCM,
    async prepare(cluster) {
      await addVoter(cluster, 'node003');
      await removeNode(cluster, 'node003');
      const role = 'configurationoverlay; use kube-default-etcd-learners; roles; use etcd::host';
      await cluster.cmsh(`${role}; append options "--snapshot-count=500"; commit`);
      const head = cluster.machine('headnode');
      head.stop(API_SERVER_UNIT);
      head.disk.remove(`/etc/systemd/system/${API_SERVER_UNIT}`);
      head.reloadUnits();
    },
    skips: ['Wait until the restarted API servers'],
    reports: ["Announce the learners' overlay", 'Say with which options the learner starts'],
  },
  'under BCM, a wrong attempt is cleaned up first, and the restart of the API servers is announced once': {
    procedure: 'extend-to-three',
    cluster: { ...BCM, voters: 1 },
    async prepare(cluster) {
      announceLearner(cluster, 'node002');
      await cluster.platform.enlist(cluster, cluster.machine('node002'));
      await cluster.pass(90);
    },
    voters: [1, 2, 3],
    runs: ['Remove the unfinished member of node002', 'Wait until the voters are healthy'],
    skips: ['Take a snapshot before the removal', 'Stop the etcd that was started by hand'],
    reports: ['Say why node002 is cleaned up', "Announce the learners' overlay", API_RESTART],
  },
  'under systemd, a learner that was started by hand is enabled, and not set up again': {
    ...ADDITION,
    async prepare(cluster) {
      await addLearner(cluster, 'node003');
      cluster.machine('node003').enabledUnits.clear();
    },
    skips: ['Set up and start etcd'],
    reports: [],
    check: cluster => expect(cluster.machine('node003').enabledUnits).toContain('etcd.service'),
  },
  'under systemd, an API server that lacks the new member is reported': {
    ...ADDITION,
    cluster: { apiServer: true },
    reports: ['Report API servers that must be updated'],
  },
  'under kubeadm, an addition says what is left to do': {
    ...ADDITION,
    cluster: { platform: 'kubeadm' },
    // kubeadm itself starts the member, and promotes it.
    runs: ['Check that the kubelet keeps'],
    skips: ['Start etcd on node003'],
    reports: ['Report what is left to do'],
  },
  'under kubeadm, a learner that runs is not started again': {
    ...ADDITION,
    cluster: { platform: 'kubeadm' },
    prepare: cluster => addLearner(cluster, 'node003'),
    runs: ['Check that the kubelet keeps', 'Promote'],
    skips: ['Start etcd on node003'],
    reports: ['Report what is left to do'],
  },
};

test.each(Object.entries(SITUATIONS))('%s', (_, situation) => expectSituation(situation));
