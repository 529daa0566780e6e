// A member's name is not its host's: every playbook does its work when BCM calls the members etcd-node001 and so on.
import { expect, test } from 'vitest';
import { stageOn } from '../support/memory-cluster/runs.ts';
import { healthyAtEnd, prepare, titleOf } from './scenario.ts';
import { usualScenarios } from './scenarios.ts';
import { clusterFor, runsOn } from './staged.ts';

const ROLE = 'configurationoverlay; use kube-default-etcd; roles; use etcd::host';

const underBcm = usualScenarios.filter(scenario => runsOn(scenario, 'bcm'));

test.each(underBcm.map(scenario => [titleOf(scenario), scenario] as const))(
  'a playbook succeeds if members are not named after their hosts: %s',
  async (_, scenario) => {
    const cluster = await clusterFor(scenario);
    await cluster.cmsh(`${ROLE}; set membername etcd-$hostname; commit`);
    await cluster.pass(90);
    expect(cluster.healthyVoters[0]?.data.log.members.map(({ name }) => name)).toContain('etcd-node001');
    const stage = stageOn(cluster);
    const run = await stage.run(scenario.playbook, await prepare(stage, scenario), scenario.allow);
    expect(run).toMatchObject({ exitCode: 0, said: '' });
    await stage.settle();
    expect(cluster.healthyVoters.map(({ host }) => host.name)).toEqual(healthyAtEnd(scenario));
  },
);
