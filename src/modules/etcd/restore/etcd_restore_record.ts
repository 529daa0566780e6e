import { observe } from '../../../core/module.ts';
import { Type } from '../../../core/schema.ts';
import { PATH } from '../../paths.ts';
import { parseRecord, recordSchema, refillOverlay, refillSchema } from './restore-record.ts';

const params = Type.Object(
  {
    path: Type.String({
      ...PATH,
      description: 'The record, such as `/cm/shared/backup/etcd/kube-default.restored.json`.',
    }),
    nodes: Type.Array(Type.String(), { default: [], description: 'The nodes that are to run etcd, for `refill`.' }),
  },
  { additionalProperties: false },
);

const returns = Type.Object({ record: recordSchema, refill: refillSchema });

export const etcdRestoreRecord = observe<typeof params, typeof returns>({
  name: 'etcd_restore_record',
  foresees: true,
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
  async observe(probe, { path, nodes }) {
    const record = parseRecord(new TextDecoder().decode(await probe.readFile(path)), path);
    return { record, refill: refillOverlay(record, nodes) };
  },
});
