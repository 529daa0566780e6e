// A member's name is not its host's: every playbook does its work when the members are called etcd-node001 and so on.
import { expect, test } from 'vitest';
import { runOn } from '../support/memory-cluster/runs.ts';
import { assetsOf } from './judge.ts';
import { ONLY_LOOKING, type Scenario, scenarios, staged, titleOf } from './scenarios.ts';

const ROLE = 'configurationoverlay; use kube-default-etcd; roles; use etcd::host';
const looking = ONLY_LOOKING.map((playbook): Scenario => ({ playbook, ends: ['node001', 'node002', 'node003'] }));

test.each([...looking, ...scenarios].map(scenario => [titleOf(scenario), scenario] as const))(
  '%s',
  async (_, scenario) => {
    const { cluster, inputs } = await staged(scenario, async begun => {
      await begun.cmsh(`${ROLE}; set membername etcd-$hostname; commit`);
      await begun.pass(90);
      expect(begun.healthyVoters[0]?.data.log.members.map(({ name }) => name)).toContain('etcd-node001');
    });
    expect((await runOn(cluster, scenario.playbook, inputs, { allow: scenario.allow ?? [] })).error).toBeUndefined();
    await cluster.pass(90);
    expect([...assetsOf(cluster).voters.values()]).toEqual(scenario.ends);
  },
);
