import { Failure } from '../../core/failure.ts';
import type { Risk } from '../../core/guard.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { CmshReading, change } from '../../platforms/bcm/client/cmsh.ts';
import { CLUSTER_FLAGS, etcdClusterPath, readEtcdClusterObject } from '../../platforms/bcm/etcd-cluster.ts';
import { command } from '../../platforms/bcm/script.ts';
import { describeCluster } from '../../platforms/describe.ts';
import { serviceRisk } from '../common/service-risk.ts';
import { optionsParam } from '../maintenance/options-param.ts';

const params = closedObject({
  options: optionsParam('`heartbeat-interval` and `election-timeout`, in milliseconds. Null sets the default of etcd.'),
});

const returns = Type.Object({
  flags: Type.Array(Type.String(), { description: 'The flags that the members get, for `etcd_settings`.' }),
});

interface State {
  readonly commands: readonly string[];
  readonly nodes: readonly string[];
}

const DEFAULTS: Readonly<Record<string, number>> = { 'heartbeat-interval': 100, 'election-timeout': 1000 };

export const cmshEtcdCluster = converge<typeof params, typeof returns, State>({
  name: 'cmsh_etcd_cluster',
  summary: "Sets the heartbeat interval and the election timeout of an etcd cluster in cmsh's mode `etcd`.",
  description: [
    'Runs on the active head node. BCM keeps these two settings for the whole cluster, so the guards expect that it restarts **all members at',
    'the same moment**. The change is verified with a new cmsh process. The run waits for the restart. The module does not try the values:',
    'use `etcd_options_check` before it.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'For a slow network',
      yaml: ['- cmsh_etcd_cluster:', '    options: { heartbeat-interval: 250, election-timeout: 2500 }'].join('\n'),
    },
  ],
  guarded: true,
  async observe(probe, { options }) {
    const wanted = Object.entries(options).map(([flag, value]) => settingOf(flag, value));
    const { name } = probe.cluster;
    const { flags } = await readEtcdClusterObject(new CmshReading(probe), name);
    const unread = wanted.find(({ flag }) => flags[flag] === undefined);
    if (unread)
      return { kind: 'unknown', why: `cmsh on ${probe.name} shows no ${unread.property} of the etcd cluster ${name}` };
    const result = { flags: wanted.map(({ flag, value }) => `--${flag}=${value}`) };
    const differing = wanted.filter(({ flag, value }) => String(flags[flag]) !== value);
    if (differing.length === 0) return { kind: 'same', state: { commands: [], nodes: [] }, result };
    const sets = differing.map(({ property, value }) => command(['set', property, value]));
    const state = {
      commands: [...etcdClusterPath(name).enter, ...sets, 'commit'],
      nodes: (await describeCluster(probe)).nodes,
    };
    const changes = differing.map(({ flag, property, value }) => ({
      what: `${name}: ${property}`,
      before: String(flags[flag]),
      after: value,
    }));
    return { kind: 'differs', state, changes, foreseen: result };
  },
  risks(_given, { nodes }): readonly Risk[] {
    if (nodes.length === 0) return [];
    return [{ ...serviceRisk('restart', nodes), changesSettings: true, isDeferred: true }];
  },
  async apply(host, _given, { commands }) {
    await change(host, 'cmsh', commands);
  },
  byHand: (_given, { host }, { commands }) => [{ host, command: shellCommand(['cmsh', '-c', commands.join('; ')]) }],
  settleMs: () => 30_000,
});

function settingOf(flag: string, given: string | number | boolean | null) {
  const property = CLUSTER_FLAGS.get(flag);
  if (property === undefined)
    throw new Failure('invalid-value', `BCM does not keep --${flag} for the whole cluster`, {
      choices: [{ purpose: 'Set it in the options of the role', command: 'quorate doc set-options' }],
    });
  const value = String(given ?? DEFAULTS[flag]);
  if (!/^[1-9]\d{0,8}$/.test(value))
    throw new Failure('invalid-value', `--${flag} must be a number of milliseconds, not ${value}`);
  return { flag, property, value };
}
