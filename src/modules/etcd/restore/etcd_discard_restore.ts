import { shellCommand } from '../../../core/manual-steps.ts';
import { converge } from '../../../core/module.ts';
import { closedObject, Type } from '../../../core/schema.ts';
import { readCommand } from '../../../host/read-command.ts';
import { plainPath } from '../../common/paths.ts';
import { discardCommand, discardData } from './build-data.ts';
import { newMemberParams } from './new-member.ts';
import { TEMPORARY } from './restore-target.ts';

const params = closedObject({ dest: newMemberParams.properties.dest });

const returns = Type.Object({});

export const etcdDiscardRestore = converge<typeof params, typeof returns, undefined>({
  name: 'etcd_discard_restore',
  summary: 'Removes the data that a restore has built and not put in place.',
  description: `Removes \`<dest>/${TEMPORARY}\`, and nothing else. etcd may run meanwhile.`,
  params,
  returns,
  examples: [{ title: 'After a restore was given up', yaml: '- etcd_discard_restore:\n  delegate_to: node001' }],
  guarded: false,
  async observe(probe, { dest }) {
    const path = `${plainPath(dest)}/${TEMPORARY}`;
    const { code } = await probe.read(readCommand(['test', '-e', path]));
    if (code !== 0) return { kind: 'same', state: undefined, result: {} };
    return { kind: 'differs', state: undefined, changes: [{ what: path, after: 'absent' }] };
  },
  risks: () => [],
  async apply(host, { dest }) {
    await discardData(host, plainPath(dest));
  },
  byHand: ({ dest }, { host }) => [{ host, command: shellCommand(discardCommand(plainPath(dest))) }],
});
