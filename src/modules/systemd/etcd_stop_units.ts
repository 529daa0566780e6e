import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { type Change, converge } from '../../core/module.ts';
import { isStopped } from '../../core/platform/service.ts';
import { Type } from '../../core/schema.ts';
import { isAssumedStopped } from '../../etcd/client/assumed.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readCommand } from '../../host/read-command.ts';
import { runChecked } from '../common/run-checked.ts';
import {
  groupsToStop,
  type MemberToStop,
  risksOfStopping,
  stopInGroups,
  stopTogetherParams,
} from '../etcd/restore/stop-together.ts';

const returns = Type.Object({});

export const etcdStopUnits = converge<typeof stopTogetherParams, typeof returns, readonly MemberToStop[]>({
  name: 'etcd_stop_units',
  summary: 'Stops and disables the systemd unit of etcd on several hosts at once.',
  description: [
    'This is a single change, for the end of a whole cluster: the guard checks once what it costs if all these members stop. To stop',
    'one member, use `systemd_service`. Not for hosts on which BCM runs etcd.',
  ].join('\n'),
  params: stopTogetherParams,
  returns,
  examples: [
    {
      title: 'Before a restore',
      yaml: ['- etcd_stop_units:', '    nodes: [node001, node002, node003]', '  allow: [quorum-lost]'].join('\n'),
    },
  ],
  guarded: true,
  async observe(probe, { nodes }) {
    const reads = nodes.map(node => readUnit(otherHost(probe, node)));
    const state = (await Promise.all(reads)).filter(({ runs, isEnabled }) => runs || isEnabled);
    if (state.length === 0) return { kind: 'same', state, result: {} };
    return { kind: 'differs', state, changes: state.flatMap(changesOf) };
  },
  risks: (_given, units) => risksOfStopping(units),
  async apply(host, { last }, units) {
    await stopInGroups(units, last, async unit => {
      for (const command of commandsFor(unit)) await runChecked(otherHost(host, unit.node), command);
    });
  },
  byHand: ({ last }, _place, units) =>
    groupsToStop(units, last)
      .flat()
      .flatMap(unit => commandsFor(unit).map(words => ({ host: unit.node, command: shellCommand(words) }))),
});

async function readUnit(host: Probe): Promise<MemberToStop> {
  const argv = ['systemctl', 'show', '--property=ActiveState,UnitFileState', '--', 'etcd'];
  const { stdout } = await host.read(readCommand(argv));
  const state = /^ActiveState=(.*)$/m.exec(stdout)?.[1] ?? 'unknown';
  const runs = !isStopped(state) && !isAssumedStopped(host, host.name);
  return { node: host.name, runs, isEnabled: /^UnitFileState=enabled$/m.test(stdout) };
}

function commandsFor({ runs, isEnabled }: MemberToStop): readonly (readonly string[])[] {
  const verbs = [isEnabled ? ['disable'] : [], runs ? ['stop'] : []].flat();
  return verbs.map(verb => ['systemctl', verb, '--', 'etcd']);
}

function changesOf({ node, runs, isEnabled }: MemberToStop): readonly Change[] {
  const changes: Change[] = [];
  if (runs) changes.push({ what: `etcd on ${node}`, before: 'active', after: 'stopped' });
  if (isEnabled) changes.push({ what: `etcd on ${node}: start at boot`, before: 'enabled', after: 'disabled' });
  return changes;
}
