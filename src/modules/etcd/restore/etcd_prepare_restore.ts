import { converge } from '../../../core/module.ts';
import { Type } from '../../../core/schema.ts';
import { list } from '../../common/directory-listing.ts';
import { buildData, checkSource, isPrepared, markPrepared, type RestoreSource } from './build-data.ts';
import { lintNewMember, newIdentity, newMemberParams } from './new-member.ts';
import { TEMPORARY } from './restore-target.ts';

const returns = Type.Object({
  path: Type.String({ description: 'The directory with the new data.' }),
});

export const etcdPrepareRestore = converge<typeof newMemberParams, typeof returns, RestoreSource>({
  name: 'etcd_prepare_restore',
  summary: 'Builds the data of a new member from a snapshot, beside the old data, while etcd may still run.',
  description: [
    `The data are built in \`<dest>/${TEMPORARY}\`, which is on the file system of the old data. \`etcd_restore\` with the same parameters then only`,
    'has to move them, so the cluster is down for a shorter time. `etcd_discard_restore` removes them.',
    '',
    'The task does not check that the disk has room for them beside a running member.',
  ].join('\n'),
  params: newMemberParams,
  returns,
  examples: [
    {
      title: 'On all nodes at once',
      yaml: [
        '- etcd_prepare_restore:',
        '    snapshot: /cm/shared/backup/etcd/etcd-node001-20260401083000',
        '    name: "{{ item }}"',
        '    members:',
        '      - node001=https://10.141.0.1:2380',
        '      - node002=https://10.141.0.2:2380',
        '      - node003=https://10.141.0.3:2380',
        '    token: kube-default-20260401T090000Z',
        '  delegate_to: "{{ item }}"',
        '  loop: [node001, node002, node003]',
        '  loop_control: { parallel: true }',
      ].join('\n'),
    },
  ],
  guarded: false,
  lint: lintNewMember,
  async observe(probe, given) {
    const { dest, ids } = newIdentity(given);
    const [data, state] = await Promise.all([list(probe, dest), checkSource(probe, given)]);
    const result = { path: `${dest}/${TEMPORARY}` };
    if (await isPrepared(probe, given, state, data)) return { kind: 'same', state, result };
    const after = `member ${ids.member} of the new cluster ${ids.cluster}, from ${given.snapshot}`;
    return { kind: 'differs', state, changes: [{ what: result.path, after }], foreseen: result };
  },
  risks: () => [],
  async apply(host, given, source) {
    await buildData(host, given, source);
    await markPrepared(host, given, source);
  },
});
