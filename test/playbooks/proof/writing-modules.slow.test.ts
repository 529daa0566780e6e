import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { pathOf } from '../maintenance/certificate-site.ts';
import { said } from '../maintenance/watch.ts';

const TASKS = {
  rsync_dir: dest => ({ src: '/srv/certificates', dest }),
  directory: path => ({ path, state: 'empty' }),
};

for (const [module, paramsFor] of Object.entries(TASKS))
  test.each(MACHINES)(`${module} takes the key of only one member on %s`, async platform => {
    const cluster = await memoryCluster({ platform, voters: 3 });
    const members = cluster.nodes
      .slice(0, 3)
      .map(({ name, disk }) => ({ disk, key: pathOf(cluster, name, 'peer-key-file') }));
    for (const { disk, key } of members) {
      disk.makeDirectory('/srv');
      disk.copy(dirname(key), '/srv/certificates');
      disk.remove(key.replace(dirname(key), '/srv/certificates'));
    }
    const play = { hosts: 'etcd_members', tasks: [{ [module]: paramsFor(dirname(members[0].key)) }] };
    const run = await runOn(cluster, `- ${JSON.stringify(play)}\n`);
    expect(members.filter(({ disk, key }) => !disk.find(key)).length).toBe(1);
    expect(said(run)).toContain('(member-harmed)');
  });
