import { orNothing } from '../../../core/limits/or-nothing.ts';
import { observe } from '../../../core/module.ts';
import { closedObject, Type } from '../../../core/schema.ts';
import { reachableHosts } from '../../../etcd/client/ask-hosts.ts';
import { PATH } from '../../common/paths.ts';
import { parseRecord, type RestoreRecord, recordSchema, refillOverlay, refillSchema } from './restore-record.ts';

const params = closedObject({
  path: Type.String({
    ...PATH,
    description: 'The record, such as `/cm/shared/backup/etcd/kube-default.restored.json`.',
  }),
  other_hosts: Type.Array(Type.String(), {
    default: [],
    description:
      'Further hosts that may have the record. The latest counts, and a host that does not answer is skipped.',
  }),
  nodes: Type.Array(Type.String(), { default: [], description: 'The nodes that are to run etcd, for `refill`.' }),
});

const returns = Type.Object({ record: recordSchema, refill: refillSchema });

export const etcdRestoreRecord = observe<typeof params, typeof returns>({
  name: 'etcd_restore_record',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Reads the record that `restore-cluster` keeps of the last restore.',
  description: 'Reads the records of all versions of quorate. Without a file, `record.cluster_id` is empty.',
  params,
  returns,
  examples: [
    {
      title: 'Was the last restore finished?',
      yaml: [
        '- etcd_restore_record:',
        '    path: /cm/shared/backup/etcd/kube-default.restored.json',
        '  register: earlier',
        '- debug:',
        '    var: earlier.record.finished',
      ].join('\n'),
    },
  ],
  async observe(probe, { path, nodes, other_hosts }) {
    const others = reachableHosts(probe, [...new Set(other_hosts)]).filter(host => host !== probe.name);
    const [own, ...copies] = await Promise.all([
      probe.readFile(path),
      ...others.map(host => orNothing(() => probe.peer(host).readFile(path))),
    ]);
    const parse = (bytes: Uint8Array | undefined): RestoreRecord => parseRecord(new TextDecoder().decode(bytes), path);
    const record = copies.map(parse).reduce(laterOf, parse(own));
    return { record, refill: refillOverlay(record, nodes) };
  },
});

/** Returns the more recent record. Two copies can describe the same restore while only one records that it finished. */
function laterOf(a: RestoreRecord, b: RestoreRecord): RestoreRecord {
  if (a.started_at !== b.started_at) return a.started_at > b.started_at ? a : b;
  const isOutdated = a.cluster_id === '' || !a.finished;
  return isOutdated && b.cluster_id !== '' ? b : a;
}
