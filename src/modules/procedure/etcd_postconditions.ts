import { ONLY_STATUS, runAgain, seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { Mismatch, SETUP } from '../../core/modules/mismatch.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { accessParams } from '../../etcd/client/schemas.ts';
import { shortfallOf } from '../../etcd/model/preconditions/outcome.ts';
import { describeCluster } from '../../platforms/describe.ts';
import { readStatus, statusProperties } from '../etcd/etcd_status.ts';
import { hasMeasuredGoals, measuredGoals, missedGoals } from './measured-goals.ts';
import {
  failureOf,
  findings,
  findingsOf,
  nodeList,
  type SiteParameter,
  siteFromInventory,
  siteSchema,
  situationOf,
} from './situation.ts';

const params = closedObject({
  voters: nodeList('Nodes that must have a voter, which the platform runs as it runs the others.'),
  gone: nodeList('Nodes that must have no member and not be set up for etcd, and IDs that no member may have.'),
  settled: Type.Boolean({
    default: false,
    description:
      'Whether the platform must run etcd on exactly the nodes of the members, with none of them still joining.',
  }),
  ...measuredGoals.properties,
  site: Type.Optional(siteSchema),
  via: accessParams.via,
});

const returns = Type.Object({ ...statusProperties, ...findings });

export const etcdPostconditions = observe<typeof params, typeof returns>({
  name: 'etcd_postconditions',
  foresees: true, // Also runs in check mode after skipped changes.
  measures: hasMeasuredGoals, // Check mode cannot predict these goals.
  members: 'judged', // Reads the members anew, and fails unless they are as expected.
  summary: 'Checks, on the running members, that a procedure has reached its goal.',
  description: [
    'Reads the cluster as `etcd_status` does, and fails without quorum. It does not wait: `etcd_health` does.',
    '',
    '`voters`, `gone` and `settled` also ask the platform again; `site` only says which overlays are meant. A dry run predicts these three.',
    'The other goals can only be measured, so a dry run leaves out a task that has one of them.',
  ].join('\n'),
  params,
  returns,
  answer: () => true, // A task whose name is a question shows "yes" if it succeeds.
  examples: [
    {
      title: 'After node004 has replaced node003',
      yaml: [
        '- etcd_site:',
        '  register: site',
        '- etcd_postconditions:',
        '    voters: [node004]',
        '    gone: [node003]',
        '    site: "{{ site }}"',
      ].join('\n'),
    },
  ],
  async observe(probe, { site: before, via, voters, gone, settled, ...measured }) {
    const isAboutMembers = before !== undefined || voters.length + gone.length > 0 || settled;
    const site = isAboutMembers ? await describeAgain(probe, before) : siteFromInventory(probe);
    const status = await readStatus(probe, { without_quorum: 'fail', via });
    // A dry run does not model that units are enabled and disabled.
    const configured_nodes = site.configured_nodes.filter(node => !probe.check || !gone.includes(node));
    const expected = probe.check ? { ...site, configured_nodes, disabled_nodes: [] } : site;
    const shortfall = shortfallOf({ voters, gone, settled }, situationOf(status, expected));
    if (shortfall) {
      const failure = failureOf(shortfall, site);
      // Where etcd is set up can be predicted only if the platform decides that.
      const isPredicted = site.traits?.writes_settings === true && status.has_quorum;
      throw isPredicted ? new Mismatch(SETUP, failure.code, failure.message, failure) : failure;
    }
    if (hasMeasuredGoals(measured)) {
      const missed = await missedGoals(measured, await readCluster(probe, accessOf(probe, { via })));
      // A resume would take the changes for done, so only a new run can reach the goal. Different data need a diagnosis.
      const advice = { choices: measured.same_data ? [ONLY_STATUS] : [seeStatus(), runAgain()] };
      if (missed.length > 0)
        throw new Failure('condition-not-met', `the goal is not reached: ${missed.join('; ')}`, advice);
    }
    return { ...status, ...findingsOf(probe, status, site) };
  },
});

async function describeAgain(probe: Probe, before: SiteParameter | undefined): Promise<SiteParameter> {
  const { overlay = '', learners_overlay = '', given_inputs = {} } = before ?? {};
  return { ...(await describeCluster(probe, { overlay, learners_overlay, api_hosts: ['none'] })), given_inputs };
}
