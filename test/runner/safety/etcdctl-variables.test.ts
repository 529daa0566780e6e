// The guard judges a command on the cluster that etcdctl's variables name, wherever they are set.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const [MEMBER, ELSEWHERE] = ['https://10.141.0.2:2379', 'https://10.141.0.5:2379'];
const ADD = 'etcdctl member add node004 --learner --peer-urls=https://10.141.0.4:2380';

async function verdictOn(task, platform = 'bcm') {
  const play = JSON.stringify([{ hosts: 'node001', gather_facts: false, tasks: [task] }]);
  const { events } = await runOn(await memoryCluster({ platform, voters: 3 }), `${play}\n`, {}, { check: true });
  return events.find(({ type }) => type === 'judged').verdict;
}

const WAYS = Object.entries({
  'the environment of the task': url => ({ command: ADD, environment: { ETCDCTL_ENDPOINTS: url } }),
  'an assignment': url => ({ shell: `ETCDCTL_ENDPOINTS=${url} ${ADD}` }),
  env: url => ({ command: `env ETCDCTL_ENDPOINTS=${url} ${ADD}` }),
  'an export': url => ({ shell: `module load etcd; export ETCDCTL_ENDPOINTS=${url}; ${ADD}` }),
});

test.each(WAYS)('the endpoints in %s decide which cluster is judged', async (_, taskFor) => {
  expect((await verdictOn(taskFor(ELSEWHERE))).risk.access.endpoints).toEqual([ELSEWHERE]);
  for (const platform of ['bcm', 'systemd']) expect((await verdictOn(taskFor(MEMBER), platform)).kind).toBe('safe');
});

test('a module that is loaded later replaces the endpoints', async () => {
  const task = { shell: `module load etcd; ${ADD}`, environment: { ETCDCTL_ENDPOINTS: ELSEWHERE } };
  expect((await verdictOn(task)).risk.access.endpoints).toBeUndefined();
});

test('a defragmentation counts for all the members that the variable names', async () => {
  const environment = { ETCDCTL_ENDPOINTS: `${MEMBER},https://10.141.0.3:2379` };
  expect((await verdictOn({ command: 'etcdctl defrag', environment })).risk.hosts).toEqual(['node002', 'node003']);
});
