import { STATUS } from '../../core/commands/next-command.ts';
import { Failure } from '../../core/failure.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { etcdctlHosts } from '../../etcd/client/client.ts';
import { readAcceptance, readSplitHosts } from '../../etcd/client/survey/evidence.ts';
import { chosenCluster, surveyCluster, twoHistoriesFailure } from '../../etcd/client/survey/survey.ts';
import { losingHosts } from '../../etcd/model/histories/decide.ts';
import { isServing, ownerOn, runsEtcd, type SurveyedHost } from '../../etcd/model/survey/host.ts';

const params = closedObject({ nodes: Type.Array(Type.String(), { description: 'The nodes of the old members.' }) });

const returns = Type.Object({
  running_nodes: Type.Array(Type.String(), { description: 'Those of `nodes` on which etcd runs.' }),
  staying: Type.Array(Type.String(), { description: 'The hosts with the data of the cluster.' }),
});

export const etcdOldMembers = observe<typeof params, typeof returns>({
  name: 'etcd_old_members',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Checks that the cluster does not need the data on some nodes. It needs no quorum.',
  description:
    'Each node must answer, and must have a history that was given up with `quorate status --accept`, or else neither serve nor have the data of a member.',
  params,
  returns,
  examples: [{ title: 'Before etcd is stopped on node003', yaml: '- etcd_old_members:\n    nodes: [node003]' }],
  async observe(probe, { nodes }) {
    const { access } = probe.cluster;
    // The history that the user has chosen may be stopped, on hosts without the role.
    const chosen = (await readAcceptance(probe, access))?.keptHosts.filter(host => probe.hostAt(host) === host) ?? [];
    const hosts = [
      ...new Set([...etcdctlHosts(probe, access), ...(await readSplitHosts(probe, access)), ...chosen, ...nodes]),
    ];
    const survey = await surveyCluster(probe, access, { hosts });
    const undecided = twoHistoriesFailure(survey);
    if (undecided) throw undecided;
    const { hosts: ownHosts = [], servingHosts = [], memberIds = [] } = chosenCluster(survey) ?? {};
    const objectionTo = (host: SurveyedHost): string | undefined => {
      if ('why' in host.installation) return `${host.name} cannot be read: ${host.installation.why}`;
      if (losingHosts(survey.histories).includes(host.name)) return undefined;
      // Its data may have been moved aside, and are then saved from there.
      if (!ownerOn(host) && !runsEtcd(host)) return undefined;
      if (ownHosts.length === 0) return 'it is not clear which hosts have the data of the cluster';
      const isMember = ownHosts.includes(host.name) && memberIds.includes(ownerOn(host)?.memberId ?? '');
      if (isMember) return `${host.name} has a member of the cluster`;
      return isServing(host) ? `etcd on ${host.name} serves data that nobody has given up` : undefined;
    };
    const named = survey.hosts.filter(({ name }) => nodes.includes(name));
    const objection = named.map(objectionTo).find(Boolean);
    if (objection !== undefined)
      throw new Failure('condition-not-met', objection, {
        choices: [{ purpose: 'To see what it needs', command: STATUS }],
      });
    return {
      running_nodes: named.filter(runsEtcd).map(({ name }) => name),
      staying: [...new Set([...servingHosts, ...ownHosts])].filter(host => !nodes.includes(host)),
    };
  },
});
