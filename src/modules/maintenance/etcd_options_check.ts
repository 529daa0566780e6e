import { offer, seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { onNode } from '../../core/manual-steps.ts';
import { observe } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { inspectStart } from '../../etcd/client/restart/next-start.ts';
import { DEFAULT_QUOTA, inMib } from '../../etcd/client/space.ts';
import { checkOptions } from '../../etcd/client/try-settings.ts';
import { hasOtherNameInFile, type Options, whyFixed, withFlags } from '../../etcd/model/options.ts';
import { findStartObstacles } from '../../etcd/model/restart/obstacles.ts';
import { type EtcdSettings, type HostSettings, variableOf } from '../../etcd/model/settings.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';
import { hasChangedSinceStart } from '../../host/read-file.ts';
import { platformOf } from '../../platforms/registry.ts';
import { stringList } from '../common/common-params.ts';
import { findRunnableEtcd } from './installed-etcd.ts';
import { optionsParam } from './options-param.ts';
import { checkSupervisor } from './supervisor.ts';

const params = closedObject({
  options: optionsParam('Flags of etcd, without their dashes. Null removes one.'),
  role_options: Type.Optional(
    Type.Array(Type.String(), {
      description:
        'If the platform writes the settings: `options` of `etcd_site`. Only these can be removed; the platform sets the others.',
    }),
  ),
  db_size: Type.Integer({
    default: 0,
    description: 'The size of the largest database in bytes; a smaller quota is refused.',
  }),
});

const returns = Type.Object({
  differs: Type.Boolean({ description: 'Whether the member must be changed or restarted to have the options.' }),
  may_repair: Type.Boolean({
    description:
      'Whether the options change the settings of an etcd that was not stopped on purpose, and so may repair it.',
  }),
  previous: Type.Record(Type.String(), Type.Union([Type.String(), Type.Null()]), {
    description: 'The options that would undo the change.',
  }),
  present: stringList('The flags that the member has afterwards, for `etcd_settings`.'),
  absent: stringList('The flags that it no longer has; empty with `role_options`.'),
  role_options: stringList('`role_options` after the change.'),
  tried: Type.Boolean({
    description: 'False if etcd cannot be run by itself on the host, as when it is in a container.',
  }),
});

export const etcdOptionsCheck = observe<typeof params, typeof returns>({
  name: 'etcd_options_check',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Checks that an etcd member would start with other options, and whether it has them already.',
  description: [
    'Runs on the host of the member. The installed etcd must know each name, and a scratch etcd must start with these options and the other',
    'settings of the member. The scratch etcd listens only on sockets in a private directory, which is removed. It does not get the options about',
    'TLS, URLs and log files: of those, only the name and the form of the value are checked, and that a URL to listen on has an address',
    'of the host and a port that no other URL of the member has.',
    '',
    'Flags that hold the identity, the address or the membership of a member are refused.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Would node002 accept a slower heartbeat?',
      yaml: [
        '- etcd_options_check:',
        '    options: { heartbeat-interval: 250, election-timeout: 2500 }',
        '  delegate_to: node002',
      ].join('\n'),
    },
  ],
  async observe(probe, given) {
    const { options, role_options: role } = given;
    const host = await readSettings(probe);
    const settings = host.afterReload ?? host.nextStart;
    if (!settings)
      throw new Failure('task-failed', `${probe.name} is not set up to run etcd`, {
        choices: [seeStatus('To see why')],
      });
    refuseHarmful(probe, settings, given);
    if (role !== undefined) refuseShadowing(probe, settings, options);
    await checkSupervisor(probe, 'restart');
    await checkListenUrls(probe, host, settings, options);
    const program = await findRunnableEtcd(probe, host);
    if (program !== undefined) await checkOptions(probe, program, settings, options);

    const names = Object.keys(options);
    const written = (name: string): string | null => settings.values.get(name)?.value ?? null;
    // A platform that writes the settings may pass a removed flag by itself, even with the same value.
    const removed = names
      .filter(name => options[name] === null && role === undefined)
      .map(name => [name, host.running?.values.get(name)?.value ?? written(name)] as const);
    const [present, absent] = [withFlags([], options), withFlags([], Object.fromEntries(removed))];
    const roleOptions = withFlags(role ?? [], options);
    const changesRole = role !== undefined && roleOptions.join() !== role.join();
    return {
      differs: changesRole || absent.length > 0 || !(await hasOptions(probe, host, settings, options)),
      may_repair:
        host.unit.state !== 'inactive' && names.some(name => written(name) !== (options[name]?.toString() ?? null)),
      previous: Object.fromEntries(names.map(name => [name, written(name)])),
      present,
      absent,
      role_options: roleOptions,
      tried: program !== undefined,
    };
  },
});

/** etcd adds the size of a request to that of its database before it compares them with the quota. */
const LARGEST_WRITE = 1.5 * 2 ** 20;

function refuseHarmful(probe: Probe, { values }: EtcdSettings, { options, db_size }: Static<typeof params>): void {
  const file = values.get('config-file')?.value;
  for (const name of Object.keys(options)) {
    const fixed = whyFixed(name);
    if (fixed)
      throw new Failure(
        'invalid-value',
        `--${name} cannot be set for a whole cluster, because it ${fixed.reason}`,
        fixed.instead,
      );
    if (file !== undefined && hasOtherNameInFile(name))
      throw new Failure('invalid-value', `--${name} has another name, or none, in ${file} on ${probe.name}`, {
        choices: [{ purpose: 'Edit that file on each member, then', command: { playbook: 'rolling-restart' } }],
      });
  }
  const given = options['quota-backend-bytes'];
  const quota = Number(given) || DEFAULT_QUOTA;
  if (given === undefined || quota < 0 || quota > db_size + LARGEST_WRITE) return;
  throw new Failure(
    'invalid-value',
    `a quota of ${quota} bytes leaves no room for a write beside the largest database (${inMib(db_size)}), so etcd would stop accepting writes`,
    { choices: [{ purpose: 'Give a larger one, or first free space', command: { playbook: 'defragment' } }] },
  );
}

/** etcd does not start if a setting is both a flag and a variable, and a platform changes only what it has written. */
function refuseShadowing(probe: Probe, { values, flags }: EtcdSettings, options: Options): void {
  // A platform that passes no flags writes the options as variables.
  if (flags.size === 0) return;
  for (const [name, value] of Object.entries(options)) {
    const setting = values.get(name);
    if (value === null || setting?.form !== 'variable') continue;
    const variable = `${variableOf(name)} in ${setting.file ?? 'its unit'}`;
    throw new Failure('invalid-value', `etcd on ${probe.name} would not start with both --${name} and ${variable}`, {
      note: 'remove that variable on each member that has it, and run the playbook again',
      choices: [offer('If it was in a unit, first reload that on each', onNode(probe, 'systemctl daemon-reload'))],
    });
  }
}

/**
 * Checks the URLs that the scratch etcd does not get. The guard would refuse the restart only after they are written.
 */
async function checkListenUrls(
  probe: Probe,
  host: HostSettings,
  settings: EtcdSettings,
  options: Options,
): Promise<void> {
  const urls = Object.entries(options).filter(([name]) => name.startsWith('listen-'));
  if (urls.length === 0) return;
  const values = new Map(settings.values);
  for (const [name, value] of urls) values.set(name, { value: String(value ?? ''), form: 'flag', file: 'the options' });
  const facts = valueIfRead(await inspectStart(probe, host));
  const changed = { ...host, afterReload: { ...settings, values } };
  const obstacle = facts && findStartObstacles(changed, facts).find(({ kind }) => kind === 'settings');
  if (obstacle)
    throw new Failure('invalid-value', `etcd on ${probe.name} would not start with these options: ${obstacle.why}`, {
      note: obstacle.fix,
    });
}

/** True if the member runs with the options that are to be set, and would also get them at its next start. */
async function hasOptions(
  probe: Probe,
  { running }: HostSettings,
  next: EtcdSettings,
  options: Options,
): Promise<boolean> {
  const wanted = Object.entries(options).filter(([, value]) => value !== null);
  const has = ({ values }: EtcdSettings): boolean =>
    wanted.every(([name, value]) => values.get(name)?.value === String(value));
  if (!running || !has(running) || !has(next)) return false;
  // A process does not show what it has read from a configuration file.
  const file = running.values.get('config-file')?.value;
  if (file === undefined) return true;
  const { pid } = await platformOf(probe.cluster).etcd.readProcess(probe);
  return !(await hasChangedSinceStart(probe, pid, [file]));
}
