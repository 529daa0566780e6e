import type { Json } from '../../../src/core/value.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { NO_RECORD } from '../../support/restore-record.ts';

const path = '/cm/shared/backup/etcd/kube-default.restored.json';
const nodes = ['node001', 'node002', 'node004'];
const holding = (text: string) => ({ params: { path, nodes }, hosts: { headnode: { files: { [path]: text } } } });
const interrupted = (more: Readonly<Record<string, Json>>) =>
  holding(JSON.stringify({ format: 2, finished: false, categories: ['control'], ...more }));

export const cases: readonly ModuleCase[] = [
  {
    name: 'returns an empty record if there has been no restore',
    params: { path },
    hosts: { headnode: {} },
    expect: { result: { record: NO_RECORD } },
  },
  {
    name: 'reads a record of format 1',
    ...holding(
      '{"cluster_id": "695248fe16fca988", "snapshot": "/a", "sha256": "e3", "nodes": ["node001"], "fenced": ["node003"]}\n',
    ),
    expect: {
      result: {
        record: {
          ...NO_RECORD,
          ...{ cluster_id: '695248fe16fca988', snapshot: '/a', sha256: 'e3', nodes: ['node001'], fenced: ['node003'] },
        },
      },
    },
  },
  {
    name: 'reads a record of format 1 from before the data were restored',
    ...holding('{"fenced": ["node003"]}\n'),
    expect: { result: { record: { ...NO_RECORD, fenced: ['node003'] } } },
  },
  {
    name: 'a category comes back if all its nodes do',
    ...interrupted({ old_nodes: ['node001', 'node002'], bound_nodes: ['node001', 'node002'] }),
    expect: { result: { refill: { categories: ['control'], all_head_nodes: false, nodes_present: ['node004'] } } },
  },
  {
    name: 'a category does not come back if it would start an old member',
    ...interrupted({ old_nodes: ['node001', 'node003'], bound_nodes: ['node001'] }),
    expect: { result: { refill: { nodes_present: nodes } } },
  },
  {
    name: 'fails for a record of a later format',
    ...holding('{"format": 3}'),
    expect: { failure: { code: 'task-failed', message: /has format 3, which a later quorate wrote$/ } },
  },
  {
    name: 'fails with a hint for a damaged record',
    ...holding('{"fenced": ['),
    expect: { failure: { code: 'task-failed', message: /is not the record of a restore$/, hint: /mv / } },
  },
];
