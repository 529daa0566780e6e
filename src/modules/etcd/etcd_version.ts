import { Failure } from '../../core/failure.ts';
import { observe } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';
import { lastLine } from '../../etcd/client/client.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { updateProblem } from '../../etcd/model/version.ts';
import { readCommand } from '../../host/read-command.ts';

const params = Type.Object(
  {
    running: Type.String({ description: 'The version that the member runs now, as `etcd_status` reports it.' }),
  },
  { additionalProperties: false },
);

const returns = Type.Object({
  installed: Type.String({ description: 'The version that the next start of etcd would run.' }),
  differs: Type.Boolean({ description: 'Whether that is another version than the running one.' }),
  problem: Type.String({ description: 'Why the member must not go to the installed version; otherwise empty.' }),
});

export const etcdVersion = observe<typeof params, typeof returns>({
  name: 'etcd_version',
  foresees: false,
  summary: 'Reports which version of etcd the next start of a member would run, and whether the member may go to it.',
  description: [
    'Runs on the node of the member, and asks the program that is in the unit `etcd`. An update of the package replaces that program, but a running member keeps',
    'its version until it is restarted. etcd supports updates within a minor version and to the next one, never back, and from 3.5 to 3.6 only from 3.5.26 on.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'What would a restart run?',
      yaml: ['- etcd_version:', '    running: 3.4.23', '  delegate_to: node002', '  register: found'].join('\n'),
    },
  ],
  async observe(probe, { running }) {
    const program = (await readSettings(probe)).nextStart?.program;
    if (program === undefined)
      throw new Failure('task-failed', `${probe.name} has no unit that starts etcd`, {
        hint: `to see its units: ssh ${probe.name} systemctl list-unit-files 'etcd*'`,
      });
    const out = await probe.read(readCommand([program, '--version']));
    const installed = /^etcd Version: (\S+)/m.exec(out.stdout)?.[1];
    if (installed === undefined)
      throw new Failure(
        'task-failed',
        `${program} on ${probe.name} does not tell its version: ${lastLine(out.stderr)}`,
        {
          hint: `is the package complete? ssh ${probe.name} ls -l ${program}`,
        },
      );
    return { installed, differs: installed !== running, problem: updateProblem(running, installed) ?? '' };
  },
});
