import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { type Change, converge } from '../../core/module.ts';
import { isStopped } from '../../core/platform/service.ts';
import { Type } from '../../core/schema.ts';
import { isAssumedStopped } from '../../etcd/client/assumed.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readCommand } from '../../host/read-command.ts';
import { runChecked } from '../run-checked.ts';

const params = Type.Object(
  {
    nodes: Type.Array(Type.String(), { description: 'The hosts on which etcd is stopped.' }),
    last: Type.Array(Type.String(), {
      default: [],
      description:
        'Those of `nodes` that stop after the others. Name the leader, so that no new one is elected meanwhile.',
    }),
  },
  { additionalProperties: false },
);

const returns = Type.Object({});

interface Unit {
  readonly node: string;
  readonly runs: boolean;
  readonly isEnabled: boolean;
}

export const etcdStopUnits = converge<typeof params, typeof returns, readonly Unit[]>({
  name: 'etcd_stop_units',
  summary: 'Stops and disables the systemd unit of etcd on several hosts at once.',
  description: [
    'This is a single change, for the end of a whole cluster: the guard checks once what it costs if all these members stop. To stop',
    'one member, use `systemd_service`. Not for hosts on which BCM runs etcd.',
  ].join('\n'),
  params,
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
  risks(_given, units) {
    const hosts = units.filter(({ runs }) => runs).map(({ node }) => node);
    return hosts.length === 0 ? [] : [{ kind: 'service', effect: 'stop', hosts, together: true, access: {} }];
  },
  async apply(host, { last }, units) {
    const stop = async (unit: Unit): Promise<void> => {
      for (const command of commandsFor(unit)) await runChecked(otherHost(host, unit.node), command);
    };
    for (const group of inOrder(units, last)) {
      const ends = await Promise.allSettled(group.map(stop));
      for (const end of ends) if (end.status === 'rejected') throw end.reason;
    }
    return undefined;
  },
  byHand: ({ last }, _place, units) =>
    inOrder(units, last)
      .flat()
      .flatMap(unit => commandsFor(unit).map(words => ({ host: unit.node, command: shellCommand(words) }))),
  settleMs: () => 0,
});

async function readUnit(host: Probe): Promise<Unit> {
  const argv = ['systemctl', 'show', '--property=ActiveState,UnitFileState', '--', 'etcd'];
  const { stdout } = await host.read(readCommand(argv));
  const state = /^ActiveState=(.*)$/m.exec(stdout)?.[1] ?? 'unknown';
  const runs = !isStopped(state) && !isAssumedStopped(host, host.name);
  return { node: host.name, runs, isEnabled: /^UnitFileState=enabled$/m.test(stdout) };
}

function commandsFor({ runs, isEnabled }: Unit): readonly (readonly string[])[] {
  const verbs = [isEnabled ? ['disable'] : [], runs ? ['stop'] : []].flat();
  return verbs.map(verb => ['systemctl', verb, '--', 'etcd']);
}

function inOrder(units: readonly Unit[], last: readonly string[]): readonly (readonly Unit[])[] {
  return [units.filter(({ node }) => !last.includes(node)), units.filter(({ node }) => last.includes(node))];
}

function changesOf({ node, runs, isEnabled }: Unit): readonly Change[] {
  const changes: Change[] = [];
  if (runs) changes.push({ what: `etcd on ${node}`, before: 'active', after: 'stopped' });
  if (isEnabled) changes.push({ what: `etcd on ${node}: start at boot`, before: 'enabled', after: 'disabled' });
  return changes;
}
