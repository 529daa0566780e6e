import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { onNode } from '../../core/manual-steps.ts';
import { observe } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { lastLine } from '../../etcd/client/client.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { versionProblem } from '../../etcd/client/restart/version-change.ts';
import { authenticationProblemFor35, flagProblem } from '../../etcd/client/update-checks.ts';
import { isSameSeries, knownFaults } from '../../etcd/model/version.ts';
import { readCommand } from '../../host/read-command.ts';
import { platformOf } from '../../platforms/registry.ts';

const params = closedObject({
  running: Type.String({ description: 'The version that the member runs now, as `etcd_status` reports it.' }),
});

const returns = Type.Object({
  installed: Type.String({ description: 'The version that the next start of etcd would run.' }),
  differs: Type.Boolean({ description: 'Whether that is another version than the running one.' }),
  problem: Type.String({ description: 'Why the member must not go to the installed version; otherwise empty.' }),
  warnings: Type.Array(Type.String(), { description: 'Known defects of the installed version, if it is another one.' }),
});

export const etcdVersion = observe<typeof params, typeof returns>({
  name: 'etcd_version',
  foresees: false, // Check mode skips it once a change has been skipped.
  summary: 'Reports which version of etcd the next start of a member would run, and whether the member may go to it.',
  description: [
    'Runs on the node of the member, and asks the program that is in the unit `etcd`. An update of the package replaces that program, but a running member keeps',
    'its version until it is restarted.',
    '',
    'A member may go to a later release of its minor version or to the next one: to 3.6 from 3.5.32 on, to 3.7.4 or later from 3.6.11 on. It may go back only while',
    "another member still runs the former minor version. The installed program must accept the member's flags. Before 3.6, the data must have",
    "nothing of the v2 API, and no present member among the removed ones. Before 3.5, etcd's own authentication must be off.",
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'What would a restart run?',
      yaml: ['- etcd_version:', '    running: 3.4.23', '  delegate_to: node002', '  register: found'].join('\n'),
    },
  ],
  observe: (probe, { running }) => checkInstalledVersion(probe, running),
});

export async function checkInstalledVersion(probe: Probe, running: string): Promise<Static<typeof returns>> {
  const host = await readSettings(probe);
  const platform = platformOf(probe.cluster);
  const settings = host.nextStart;
  const program = await platform.findEtcd(probe, host);
  if (!settings || program === undefined)
    throw new Failure('task-failed', `${probe.name} has no unit that starts etcd`, {
      choices: [{ purpose: 'To see how it is set up', command: onNode(probe, platform.etcd.commands.settings) }],
    });
  const out = await probe.read(readCommand([program, '--version']));
  const installed = /^etcd Version: (\S+)/m.exec(out.stdout)?.[1];
  if (installed === undefined)
    throw new Failure(
      'task-failed',
      `${program} on ${probe.name} does not report its version: ${lastLine(out.stderr)}`,
      {
        choices: [
          { purpose: 'Check that the package is fully installed', command: `ssh ${probe.name} ls -l ${program}` },
        ],
      },
    );
  if (installed === running) return { installed, differs: false, problem: '', warnings: [] };
  // Only a change of the minor version depends on the other members.
  const members = isSameSeries(running, installed)
    ? []
    : (await readCluster(probe, probe.cluster.access)).cluster.members;
  // Only a mix of the two versions does harm, so a single member may go, and an update that has begun is finished.
  const beginsMixWith35 =
    isSameSeries(installed, '3.5') &&
    members.length > 1 &&
    members.every(({ status }) => !status || isSameSeries(status.version, '3.4'));
  const problem =
    (await versionProblem(probe, settings, { from: running, installed, members })) ??
    (beginsMixWith35 ? await authenticationProblemFor35(probe, settings.dataDir) : undefined) ??
    (await flagProblem(probe, program, settings));
  return { installed, differs: true, problem: problem ?? '', warnings: [...knownFaults(installed, 'server')] };
}
