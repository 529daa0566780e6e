import { joinAdvice } from '../../core/commands/advice.ts';
import { offer, seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { whatHidesData } from '../../diagnosis/checks/member/hidden-data.ts';
import { manualSteps } from '../../diagnosis/commands.ts';
import { examineOrFail } from '../../facts/host/examine.ts';

const params = closedObject({
  cluster_id: Type.String({
    default: '',
    pattern: '^[0-9a-f]{0,16}$',
    description: 'The ID of the cluster whose data etcd must find, in hex. Default: any cluster.',
  }),
  unit_required: Type.Boolean({
    default: true,
    description: 'Set to false before BCM gives the host the role of etcd, and so writes the unit.',
  }),
});

const returns = Type.Object({
  masked: Type.Boolean({ description: 'Whether the unit must be unmasked before it can be started.' }),
  file: Type.String({
    description:
      'The path of the unit file, for a masked unit that of the file behind the mask; empty if there is none.',
  }),
  cluster_id: Type.String({ description: 'The cluster to which the data belong, in hex; empty without data.' }),
  data_dir: Type.String({ description: 'The data directory for which etcd is configured.' }),
});

export const etcdUnitCheck = observe<typeof params, typeof returns>({
  name: 'etcd_unit_check',
  foresees: false, // Check mode skips it once a change has been skipped.
  summary: 'Checks whether etcd on a host would find the data of its member, before it is started.',
  description: [
    'A mask can hide a unit that BCM did not write, such as that of the Linux distribution. Unmasked and started, such an etcd would create a new, separate cluster. So',
    'this task fails if the unit is masked and its data directory has no data of a member. It also fails if the data exist, but etcd is configured',
    'with another directory or the file system is not mounted.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Before etcd is unmasked and started',
      yaml: [
        '- etcd_unit_check:',
        '- systemd_service:',
        '    name: etcd',
        '    masked: false',
        '    state: started',
      ].join('\n'),
    },
  ],
  answer: () => true, // A task whose name is a question shows "yes" if it succeeds.
  async observe(probe, { cluster_id, unit_required }) {
    const examined = await examineOrFail(probe, 'log', 'unknown-state');
    const { report } = examined;
    const { unit, data } = report;
    const wanted = cluster_id === '' ? {} : { clusterId: cluster_id };
    const cause = whatHidesData({ name: probe.name, report }, wanted, manualSteps({ cluster: probe.cluster }));
    if (cause && (unit_required || cause.kind !== 'unit-missing')) {
      const repair = cause.command ? { choices: [offer('To repair that', cause.command)] } : undefined;
      throw new Failure('task-failed', cause.text, joinAdvice(repair, cause));
    }
    if (unit_required && unit.masked && !data.owner)
      throw new Failure(
        'task-failed',
        `etcd on ${probe.name} is masked, and ${data.directory} does not contain the data of a member`,
        {
          choices: [seeStatus('To see what is wrong')],
        },
      );
    const [owner] = data.owner ? [data.owner] : data.elsewhere.values();
    return { masked: unit.masked, file: unit.file ?? '', cluster_id: owner?.clusterId ?? '', data_dir: data.directory };
  },
});
