// The answers are those of etcd 3.5.30 with authentication enabled. 3.6.14 refuses `endpoint status` with the same words.
import { expect, test } from 'vitest';
import type { Host } from '../../../src/core/host.ts';
import { openClient } from '../../../src/etcd/client/client.ts';
import { inSync, readProgress } from '../../../src/etcd/client/progress.ts';
import { readCluster } from '../../../src/etcd/client/read-cluster.ts';
import { readStatus } from '../../../src/etcd/client/reads.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';
import { CLUSTER_ID, clientUrlOf, curl, etcdStubsOn, NODE1, NODE2 } from '../../support/etcd-stubs.ts';

const LEARNER_URL = clientUrlOf('node002');
const ACCESS = {
  endpoints: [clientUrlOf('node001')],
  ...{ etcdctl: '/cm/etcdctl', cacert: '/etc/ca.pem', cert: '/etc/client.pem', key: '/etc/client.key' },
};
const WITH_LOGIN = 'Error: etcdserver: rpc not supported for learner\n';
const WITHOUT_LOGIN = `Failed to get the status of endpoint ${LEARNER_URL} (etcdserver: user name is empty)\n`;
const METRICS = `etcd_debugging_mvcc_current_revision 42
etcd_mvcc_db_total_size_in_bytes 2.048e+07
etcd_mvcc_db_total_size_in_use_in_bytes 16384
etcd_server_is_learner 1
etcd_server_version{server_version="3.5.30"} 1
`;

/** A voter's host, from which the learner's URL is served by the member `id`. */
function hostWithLearner(id: string): Host {
  const raft = { id, term: 2, vote: '0', commit: 1000, lead: NODE1.id, raftState: 'StateFollower', applied: 999 };
  const answers = {
    ...etcdStubsOn('node001', { members: [NODE1, { ...NODE2, learner: true }] }),
    [curl('node002')]: JSON.stringify({ 'raft.status': raft }),
    [curl('node002', 'metrics')]: METRICS,
  };
  const { host } = scriptedHost({ name: '', params: {}, hosts: { node001: { answers } }, expect: {} });
  return {
    ...host,
    setting: name => (name === 'etcdctl_password' ? 'secret' : undefined),
    read: async command => {
      if (!command.argv.includes(`--endpoints=${LEARNER_URL}`)) return await host.read(command);
      const stderr = command.environment?.ETCDCTL_USER === undefined ? WITHOUT_LOGIN : WITH_LOGIN;
      return { code: 1, stdout: '', stderr, durationMs: 1 };
    },
  };
}

test('a learner that refuses `endpoint status` with and without a login is still read as healthy and in sync', async () => {
  const { client, cluster } = await readCluster(hostWithLearner(NODE2.id), ACCESS);
  const learner = cluster.members.find(({ id }) => id === NODE2.id);
  expect(learner).toMatchObject({ health: 'healthy' });
  expect(learner?.status).toEqual({
    ...{ memberId: NODE2.id, clusterId: CLUSTER_ID, role: 'learner', leaderId: NODE1.id, version: '3.5.30' },
    ...{ dbSizeBytes: 20_480_000, dbInUseBytes: 16_384, revision: 42 },
    ...{ raftTerm: 2, raftIndex: 1000, raftAppliedIndex: 999 },
  });
  const progress = learner && (await readProgress(client, cluster, learner));
  expect(progress && 'value' in progress && inSync(progress.value, 10)).toBe(true);
});

test("a learner of another cluster that answers at the same URL is not mistaken for this cluster's learner", async () => {
  const client = await openClient(hostWithLearner('86faa095f0652791'), ACCESS);
  expect(await readStatus(client, [LEARNER_URL])).toEqual({ why: 'etcdserver: rpc not supported for learner' });
});
