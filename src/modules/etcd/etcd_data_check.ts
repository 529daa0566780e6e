import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { ENVIRONMENT_MODULE } from '../../etcd/client/schemas.ts';
import { readSplitHosts } from '../../etcd/client/survey/evidence.ts';
import { readDataRevision } from '../../facts/host/data-revision.ts';
import { PATH } from '../common/paths.ts';
import { locateDatabase, modifiedAt } from './written-at.ts';

const params = closedObject({
  data_dir: Type.String({ ...PATH, default: '/var/lib/etcd', description: "etcd's data directory." }),
  environment_module: ENVIRONMENT_MODULE,
});

const returns = Type.Object({
  host: Type.String(),
  revision: Type.Integer({
    description: 'The last revision in the data; 0 if there is no data, -1 if the revision is unknown.',
  }),
  written_at: Type.String({
    description: "When etcd last wrote the data, such as 2026-04-01 08:30:00 UTC; '' if there is none.",
  }),
  is_split: Type.Boolean({
    description: 'True if the last `quorate status` has found two histories of the data, and one of them on this host.',
  }),
});

export const etcdDataCheck = observe<typeof params, typeof returns>({
  name: 'etcd_data_check',
  foresees: true, // Also runs in check mode after skipped changes.
  readsData: true, // A resume compares the result's revision before a restore.
  summary: "Finds out how recent etcd's data on a host are, whether etcd runs there or not.",
  description:
    'A running member is asked for its revision, which needs no quorum. Otherwise a few pages of its database are read, which also works while a member that waits for a quorum has locked it.',
  params,
  returns,
  examples: [
    {
      title: 'What would be lost if a snapshot were restored?',
      yaml: ['- etcd_data_check:', '  delegate_to: node001', '  register: held'].join('\n'),
    },
  ],
  async observe(probe, { data_dir, environment_module }) {
    const written_at = await modifiedAt(probe, await locateDatabase(probe, data_dir));
    const revision =
      written_at === '' ? 0 : await readDataRevision(probe, accessOf(probe, { environment_module }), data_dir);
    const splitHosts = await readSplitHosts(probe, probe.cluster.access);
    return { host: probe.name, revision, written_at, is_split: splitHosts.includes(probe.name) };
  },
});
