import { observe } from '../../../core/module.ts';
import { closedObject, Type } from '../../../core/schema.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { databaseIn } from '../../../etcd/client/stored-database.ts';
import { modifiedAt } from '../written-at.ts';
import { findDataAtStake } from './data-at-stake.ts';
import { dataDirOf, params as planParams, returns as planReturns } from './restore-plan-schema.ts';
import { recordSchema, refillOverlay, refillSchema } from './restore-record.ts';

const { snapshot, earlier, site } = planParams.properties;
const { newer_node, newer_data, conflict } = planReturns.properties;

const params = closedObject({
  hosts: Type.Array(Type.String(), { description: 'The nodes of old and new members that answer.' }),
  served: Type.Array(Type.String(), {
    default: [],
    description: 'The nodes whose voters served before the stop.',
  }),
  snapshot,
  earlier,
  site,
  record: recordSchema,
});

const returns = Type.Object({
  newer_node,
  newer_data,
  conflict,
  old_nodes: Type.Array(Type.String(), {
    description: 'The nodes of the old cluster that answer and have data, on which it can be started again.',
  }),
  refill: refillSchema,
});

export const etcdRestoreCompare = observe<typeof params, typeof returns>({
  name: 'etcd_restore_compare',
  foresees: false, // Check mode skips it once a change has been skipped.
  summary: 'Compares a snapshot with the data of stopped members, just before `restore-cluster` replaces them.',
  description: [
    'Makes the comparison of `etcd_restore_plan` again, on the databases alone, to find the writes that the old cluster has accepted since.',
    '`record` is that of the plan.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'After the old cluster was stopped',
      yaml: [
        '- etcd_site:',
        '  register: site',
        '- etcd_snapshot_check:',
        '    path: /cm/shared/etcd.db',
        '  delegate_to: node001',
        '  register: file',
        '- etcd_restore_record:',
        '    path: /cm/shared/restored.json',
        '  register: earlier',
        '- etcd_restore_compare:',
        '    hosts: [node001]',
        '    snapshot: "{{ file }}"',
        '    earlier: "{{ earlier }}"',
        '    record: "{{ earlier.record }}"',
        '    site: "{{ site }}"',
      ].join('\n'),
    },
  ],
  async observe(probe, given) {
    const { hosts, served, record } = given;
    const reads = hosts.map(async host => {
      const written_at = await modifiedAt(otherHost(probe, host), databaseIn(dataDirOf(given.site, host)));
      return { host, revision: 0, written_at };
    });
    const held = await Promise.all(reads);
    // Hosts without data are not restarted, because they could bootstrap a new cluster.
    const empty = held.filter(({ written_at }) => written_at === '').map(({ host }) => host);
    // `served` adds the members that were started by hand, which the platform does not list.
    const startable = [...new Set([...record.old_nodes, ...served])].filter(node => !empty.includes(node));
    return {
      ...(await findDataAtStake(probe, given, held)),
      old_nodes: startable.filter(node => hosts.includes(node)),
      refill: refillOverlay(record, startable),
    };
  },
});
