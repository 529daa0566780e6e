import type { Advice } from '../../core/commands/advice.ts';
import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { MembershipRisk } from '../../core/guard.ts';
import { type Host, INPUT_FILE, type Out, type Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { onNode } from '../../core/manual-steps.ts';
import { converge } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { removeMember } from '../../etcd/client/change.ts';
import { describeFailure } from '../../etcd/client/client.ts';
import { isStarted, type Member } from '../../etcd/model/cluster.ts';
import { readCommand } from '../../host/read-command.ts';
import { retry, WHILE_NOT_MADE } from '../../host/retry.ts';
import { scriptOutput } from '../../host/script-output.ts';
import { STOPPED_MANIFEST } from '../../host/scripts/find-api-server.ts';
import { loadScript, shellVariables } from '../../host/scripts/load.ts';
import { namedScript } from '../../host/scripts/named-script.ts';
import { LIST_OWN_PIDS } from '../../host/scripts/own-pids.ts';
import { MANIFESTS, STOPPED_ETCD_MANIFEST } from '../../host/scripts/static-pod.ts';
import { wait } from '../../host/wait.ts';
import { joinConfiguration } from '../../platforms/kubeadm/join/configuration.ts';
import { checkNodeIsEmpty, type Join, planJoin } from '../../platforms/kubeadm/join/prerequisites.ts';
import { kubeadmError, Secrets } from '../../platforms/kubeadm/join/secrets.ts';
import type { Flags } from '../../platforms/kubeadm/manifest.ts';
import { readPod } from '../../platforms/kubeadm/read-pod.ts';
import { etcdPodService } from '../../platforms/kubeadm/service.ts';
import { runChecked } from '../common/run-checked.ts';
import { findDifferences } from './join-differences.ts';
import { kubeadmJoinParams } from './join-params.ts';
import { JOIN_RECORD, type JoinRecord, readJoinRecord, writeJoinRecord } from './join-record.ts';
import { changesOfStoring, readCommonLimits, storeFlags } from './stored-options.ts';
import { readMember, watchJoin } from './watch-join.ts';

const returns = Type.Object({});

interface State {
  readonly host: string;
  readonly join?: Join;
  /** The record of an earlier attempt. */
  readonly record?: JoinRecord | undefined;
  /** The learner that an earlier attempt has left behind. */
  readonly leftover?: Member | undefined;
  readonly isToJoin: boolean;
  /** The limits of the other members, if kubeadm's configuration lacks any of them. */
  readonly limits?: Flags | undefined;
}

export const kubeadmJoin = converge<typeof kubeadmJoinParams, typeof returns, State>({
  name: 'kubeadm_join',
  summary: 'Makes a host a control-plane node with `kubeadm join`, which also adds its member to etcd.',
  description: [
    'Does nothing on a host that is a control-plane node already. The guard judges the addition and the promotion before kubeadm starts.',
    'Before Kubernetes 1.29, kubeadm adds a voter at once, and the guard judges that instead. Limits and timeouts that',
    "all running members share are stored in kubeadm's configuration first, so that the new member gets them too.",
    '',
    'The token and the certificate key are created for this join, passed in private files, and revoked afterwards. If the join fails',
    'before the member has its vote, the node is reset and the learner is removed. Only a node that had no data can join, so no data are lost.',
  ].join('\n'),
  params: kubeadmJoinParams,
  returns,
  examples: [
    {
      title: 'Add a control-plane node',
      yaml: ['- kubeadm_join:', '    peer_url: https://10.141.0.4:2380', '  delegate_to: node004'].join('\n'),
    },
  ],
  guarded: true,
  ofHost: true, // The other head node does not share this state.
  async observe(probe, given) {
    const host = probe.name;
    const record = await settledRecord(probe);
    const same = { kind: 'same', state: { host, isToJoin: false }, result: {} } as const;
    if (!record && (await readPod(probe)).isControlPlane) return same;
    const member = await readMember(probe, given.peer_url);
    const hasVote = member?.role === 'voter' && isStarted(member);
    // Only a dry run sees a voter on a node that has not joined.
    if (!record && hasVote) return same;
    const join = await planJoin(probe, given);
    if (record && (record.hasJoined || hasVote)) {
      const changes = [{ what: 'the token of the join', before: 'valid', after: 'revoked' }];
      return { kind: 'differs', state: { host, join, record, isToJoin: false }, changes };
    }
    if (!record) await checkNodeIsEmpty(probe, join);
    const common = await readCommonLimits(probe);
    const stored = changesOfStoring(join.controlPlane, common);
    const limits = stored.length > 0 ? common : undefined;
    const changes = [
      ...stored,
      {
        what: host,
        before: record ? 'partly joined, to be reset' : 'not in the cluster',
        after: 'a control-plane node with a voter of etcd',
      },
      { what: `the manifests in ${MANIFESTS}`, before: 'absent', after: 'written by kubeadm join' },
      ...(await findDifferences(probe, join)).differences.map(what => ({ what })),
    ];
    return { kind: 'differs', state: { host, join, record, leftover: member, isToJoin: true, limits }, changes };
  },
  risks({ peer_url: peerUrl }, { host: name, join, leftover, isToJoin }) {
    if (!isToJoin) return [];
    const risk = (
      change: MembershipRisk['change'],
      member: MembershipRisk['member'] = { name, peerUrl },
    ): MembershipRisk => ({ kind: 'membership', change, member, access: {} });
    const addition = join?.addsLearner
      ? [{ ...risk('add-learner'), startsLearner: true as const }, risk('promote')]
      : [risk('add-voter'), { kind: 'start' as const, hosts: [name] }];
    return leftover ? [risk('remove', { id: leftover.id, peerUrl }), ...addition] : addition;
  },
  async apply(host, { peer_url: peerUrl }, { join, record, isToJoin, limits }) {
    if (!join) return undefined;
    const secrets = new Secrets(host, join);
    if (record) await secrets.revoke(record.secrets);
    if (isToJoin) {
      if (limits) await storeFlags(host, join.controlPlane, limits);
      if (record) await resetNode(host, join);
      await removeLeftover(host, peerUrl);
      const { code, stderr } = await runJoin(host, join, secrets, peerUrl).catch(async (error: unknown) => {
        await orNothing(() => secrets.revoke());
        throw error;
      });
      if (code !== 0) throw await undoJoin(host, join, { secrets, peerUrl, stderr });
      await secrets.revoke();
    }
    await runChecked(host, ['rm', '-f', '--', JOIN_RECORD]);
    return undefined;
  },
  byHand: (_given, { host }, { join, isToJoin }) =>
    join && isToJoin
      ? [
          {
            host: join.controlPlane.host,
            command: 'kubeadm init phase upload-certs --upload-certs; kubeadm token create --print-join-command',
          },
          {
            host,
            command: `kubeadm join ${join.endpoint} --control-plane --apiserver-advertise-address ${join.address} --token TOKEN --discovery-token-ca-cert-hash HASH --certificate-key KEY`,
          },
        ]
      : [],
});

/** Reads the join record once kubeadm has exited, because the kubeadm of a killed run may still be working. */
async function settledRecord(probe: Probe): Promise<JoinRecord | undefined> {
  if (!(await readJoinRecord(probe))) return undefined;
  const progress = { text: `an earlier kubeadm join still runs on ${probe.name}` };
  await wait(probe, {
    everyMs: 1000,
    read: () => probe.read(readCommand(['sh', '-c', LIST_OWN_PIDS, 'pids', 'kubeadm'])),
    whyWait: pids => (scriptOutput(pids, `the processes on ${probe.name}`) === '' ? undefined : { progress }),
  });
  return await readJoinRecord(probe);
}

const JOIN_CONTROL_PLANE = namedScript(
  'join-control-plane',
  shellVariables({ JOIN_RECORD }) + loadScript('join-control-plane'),
);

async function runJoin(
  host: Host,
  join: Join,
  secrets: Secrets,
  peerUrl: string,
): Promise<Pick<Out, 'code' | 'stderr'>> {
  const created = await secrets.create(host.name);
  await secrets.upload(created, made => writeJoinRecord(host, { secrets: made, hasJoined: false }));
  const input = joinConfiguration(join, created);
  return await watchJoin(host, peerUrl, stop =>
    host.run(['sh', '-c', JOIN_CONTROL_PLANE, 'join', INPUT_FILE], { input, stop, showsOutput: true }),
  );
}

interface FailedJoin {
  readonly secrets: Secrets;
  readonly peerUrl: string;
  readonly stderr: string;
}

/**
 * Cleans up after a join that has failed, and returns the error to report. The same cause may have taken down the API
 * server or etcd, so a step that fails here is added to kubeadm's error, and the record stays for the next run.
 */
async function undoJoin(host: Host, join: Join, { secrets, peerUrl, stderr }: FailedJoin): Promise<Failure> {
  const sentences = [`kubeadm join failed on ${host.name}: ${kubeadmError(stderr)}`];
  const failure = (advice: Advice): Failure => new Failure('task-failed', sentences.join('. '), advice);
  const succeeds = async (otherwise: string, step: () => Promise<unknown>): Promise<boolean> => {
    const why = await step().then(() => undefined, describeFailure);
    if (why !== undefined) sentences.push(`${otherwise}: ${why}`);
    return why === undefined;
  };
  const unfinished = {
    note: 'the next run of the playbook completes the clean-up',
    choices: [seeStatus('First check the cluster')],
  };

  const isRevoked = await succeeds('Its token expires within two hours, but could not be revoked', () =>
    secrets.revoke(),
  );
  let member: Member | undefined;
  const isRead = await succeeds('The node was left as it is, because its member may be a voter', async () => {
    member = await readMember(host, peerUrl);
  });
  if (!isRead) return failure(unfinished);
  if (member?.role === 'voter' && isStarted(member)) {
    await writeJoinRecord(host, { secrets: isRevoked ? { tokens: [] } : secrets.created, hasJoined: true });
    sentences.push('Its member is a voter already, so the node was left as it is');
    return failure({
      choices: [
        {
          purpose: 'If its API server works, complete the join',
          command: onNode(host, 'kubeadm join phase control-plane-join mark-control-plane'),
        },
        seeStatus('To check etcd'),
      ],
    });
  }
  const lastWords = (await orNothing(() => etcdPodService.readLog(host, { lines: 1 })))?.trim();
  if (lastWords) sentences.push(`etcd's log ended with: ${lastWords}`);
  const isUndone =
    (await succeeds('The node could not be reset', () => resetNode(host, join))) &&
    (await succeeds('The node was reset, but its member could not be removed', () => removeLeftover(host, peerUrl)));
  if (!isUndone || !isRevoked) return failure(unfinished);
  await runChecked(host, ['rm', '-f', '--', JOIN_RECORD]);
  return failure({
    note: `${host.name} was reset, and etcd has its earlier members. Remove the cause and any Node object of ${host.name}, and run the playbook again`,
  });
}

/**
 * Runs `kubeadm reset`, but skips its removal of the etcd member, which does not check the quorum and only warns on
 * failure.
 */
async function resetNode(host: Host, { dataDir }: Join): Promise<void> {
  await runChecked(host, ['kubeadm', 'reset', '--force', '--skip-phases=remove-etcd-member']);
  // The directory was empty before the join, so these are only the learner's incomplete data.
  await runChecked(host, ['rm', '-rf', '--', `${dataDir}/member`, STOPPED_ETCD_MANIFEST, STOPPED_MANIFEST]);
}

async function removeLeftover(host: Host, peerUrl: string): Promise<void> {
  const member = await readMember(host, peerUrl);
  if (member) await retry(host, WHILE_NOT_MADE, () => removeMember(host, accessOf(host), member.id));
}
