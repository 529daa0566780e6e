import { Failure } from '../../core/failure.ts';
import { INPUT_FILE, type Probe } from '../../core/host.ts';
import { act } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';
import { joinConfiguration } from '../../platforms/kubeadm/join/configuration.ts';
import { checkNodeIsEmpty, planJoin, type WantedJoin } from '../../platforms/kubeadm/join/prerequisites.ts';
import { kubeadmError, Secrets } from '../../platforms/kubeadm/join/secrets.ts';
import { readPod } from '../../platforms/kubeadm/read-pod.ts';
import { findDifferences } from './join-differences.ts';
import { kubeadmJoinParams } from './join-params.ts';
import { readJoinRecord } from './join-record.ts';

const returns = Type.Object({
  changed: Type.Boolean(),
  joins: Type.Boolean({ description: 'False if the host is a control-plane node already, or has begun to join.' }),
  differences: Type.Array(Type.String(), { description: 'How the host will differ from the other nodes, for people.' }),
  lacking_options: Type.Array(Type.String(), {
    description:
      'The options that all other API servers agree on, and that the new one would not have with that value.',
  }),
});

const NO_JOIN = { changed: false, joins: false, differences: [], lacking_options: [] };

export const kubeadmPreflight = act<typeof kubeadmJoinParams, typeof returns>({
  name: 'kubeadm_preflight',
  summary: 'Checks whether `kubeadm join` can make a host a control-plane node.',
  description: [
    "The host needs kubeadm in the cluster's minor version, a connection to the `controlPlaneEndpoint`, and an empty data directory, and it",
    "must not belong to a cluster. Outside of check mode, kubeadm's own preflight checks follow, which also pull the images. They need a",
    'token, which is revoked afterwards. Unlike the join, they pass while a member of etcd is dead.',
    '',
    'The task also fails if the new API server would store objects differently from the others, or lacks a file that its options name.',
  ].join('\n'),
  params: kubeadmJoinParams,
  returns,
  examples: [
    {
      title: 'Before a dead member is removed',
      yaml: ['- kubeadm_preflight:', '    peer_url: https://10.141.0.4:2380', '  delegate_to: node004'].join('\n'),
    },
  ],
  guarded: false,
  repeat: () => 'safe',
  risks: () => [],
  done: async probe => ((await needsNoChecks(probe)) ? NO_JOIN : undefined),
  async foresee(probe, given) {
    if (await needsNoChecks(probe)) return NO_JOIN;
    // The checks of kubeadm are left for the real run.
    return { changed: false, joins: true, ...(await checkJoin(probe, given)).found };
  },
  async apply(host, given) {
    const { join, found } = await checkJoin(host, given);
    const secrets = new Secrets(host, join);
    try {
      const input = joinConfiguration(join, await secrets.create(host.name));
      const argv = ['kubeadm', 'join', 'phase', 'preflight', '--config', INPUT_FILE];
      const { code, stderr } = await host.run(argv, { input, showsOutput: true });
      if (code === 0) return { changed: false, joins: true, ...found };
      throw new Failure('task-failed', `${host.name} fails the checks of kubeadm: ${kubeadmError(stderr)}`, {
        note: 'correct that, or list the check under nodeRegistration.ignorePreflightErrors in your own configuration: -e join_config=FILE',
      });
    } finally {
      await secrets.revoke();
    }
  },
});

async function checkJoin(probe: Probe, given: WantedJoin) {
  const join = await planJoin(probe, given);
  await checkNodeIsEmpty(probe, join);
  return { join, found: await findDifferences(probe, join) };
}

const needsNoChecks = async (probe: Probe): Promise<boolean> =>
  (await readPod(probe)).isControlPlane || (await readJoinRecord(probe)) !== undefined;
