import { Failure } from '../../core/failure.ts';
import { fileRisk, type Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { type Change, converge } from '../../core/module.ts';
import { Mismatch, PARAMETERS } from '../../core/modules/mismatch.ts';
import { isStopped } from '../../core/platform/service.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { givenAccess } from '../../etcd/client/access.ts';
import { isAssumedEmpty, isAssumedStopped } from '../../etcd/client/assumed.ts';
import { accessParams, ENVIRONMENT_MODULE } from '../../etcd/client/schemas.ts';
import { readCommand } from '../../host/read-command.ts';
import { fileTimestamp, MODE, OWNER, octal, PATH, pathRefusal, plainPath } from '../common/paths.ts';
import {
  applyRetention,
  describeRetention,
  describeSurplus,
  findSurplus,
  keepParam,
  NOTHING_DELETED,
  retentionFields,
} from '../common/retention.ts';
import { runChecked } from '../common/run-checked.ts';
import { serviceRisk } from '../common/service-risk.ts';
import { isEtcdUnit, serviceNamed, stillRunning } from '../common/services.ts';
import { permissionCommands } from './file-permissions.ts';

const params = closedObject({
  path: Type.String({ ...PATH, description: 'The absolute path of the directory. A symbolic link is followed.' }),
  state: Type.Enum(['present', 'empty'], {
    default: 'present',
    description: '`empty` moves the contents aside.',
  }),
  mode: Type.Optional(Type.String({ ...MODE, description: "The permissions in octal, in quotes: `'0700'`." })),
  owner: Type.Optional(Type.String({ ...OWNER, description: 'The owner, by name or by number.' })),
  group: Type.Optional(Type.String({ ...OWNER, description: 'The group, by name or by number.' })),
  aside: Type.Optional(
    Type.String({
      ...PATH,
      description: 'The directory for old contents, each in a subdirectory named by the time. Default: `<path>.aside`.',
    }),
  ),
  keep: keepParam('contents that were moved aside'),
  unless_active: Type.Optional(
    Type.String({
      pattern: '^[A-Za-z0-9@:._\\\\-]+$',
      description: 'A systemd unit that must not run while contents are moved.',
    }),
  ),
  environment_module: ENVIRONMENT_MODULE,
  via: accessParams.via,
});

const returns = Type.Object({
  path: Type.String(),
  moved_to: Type.String({ description: "Where the old contents are now; '' if nothing was moved." }),
  ...retentionFields,
});

type Params = Static<typeof params>;

/** The directory as `stat` and `ls` show it. */
interface DirectoryState {
  readonly host: string;
  readonly exists: boolean;
  /** The permissions in octal, without leading zeros. */
  readonly mode: string;
  readonly owner: string;
  readonly group: string;
  readonly contents: readonly string[];
}

export const directory = converge<typeof params, typeof returns, DirectoryState>({
  name: 'directory',
  summary: 'Creates a directory, sets its mode and owner, or empties it by moving its contents aside.',
  description: [
    'A new member must join with an empty data directory, but the old contents may be the only copy of something. So `state: empty` moves them',
    'to a subdirectory of `aside`, named by the time, and deletes only what `keep` excludes. The default `aside` is next to `path`. If `path` is',
    'a mount point, the contents are copied to the other file system, which takes time and space there.',
    '',
    'The task fails for system directories, for a path that is not a directory, and while the unit `unless_active` runs. The guards treat moving',
    'a directory `member` aside as wiping a member.',
  ].join('\n'),
  params,
  returns,
  // The run's summary lists these files.
  leaves: ({ moved_to }, host) => (moved_to === '' ? [] : [{ host, path: moved_to }]),
  warning: describeRetention,
  examples: [
    {
      title: "Empty etcd's data directory (6.1)",
      yaml: [
        '- directory:',
        '    path: /var/lib/etcd',
        '    state: empty',
        "    mode: '0700'",
        '    unless_active: etcd',
      ].join('\n'),
    },
  ],
  guarded: false,
  ofHost: true, // The other head node does not share this state.
  lint: given => {
    const wrong = typeof given.path === 'string' ? pathRefusal(given.path, given.state === 'empty') : undefined;
    return wrong === undefined ? [] : [{ at: ['path'], severity: 'error', message: wrong }];
  },
  async observe(probe, given) {
    const wrong = pathRefusal(given.path, given.state === 'empty' || changesMode(given)) ?? refusalOfAside(given);
    if (wrong !== undefined) throw new Mismatch(PARAMETERS, 'invalid-value', wrong);
    const seen = await readDirectory(probe, given);
    if ('why' in seen) return { kind: 'unknown', why: seen.why };
    const found = isAssumedEmpty(probe, given.path) ? { ...seen, contents: [] } : seen;
    const changes = changesFrom(found, given);
    if (changes.length === 0)
      return { kind: 'same', state: found, result: { path: given.path, moved_to: '', ...NOTHING_DELETED } };
    if (movesContents(found, given)) await refuseWhileActive(probe, given);
    return { kind: 'differs', state: found, changes, current: { path: given.path } };
  },
  risks(given, found): readonly Risk[] {
    if (found.contents.length === 0) return [];
    if (!movesContents(found, given) || !found.contents.includes('member')) return [fileRisk(found.host, [given.path])];
    return [{ ...serviceRisk('wipe', [found.host], givenAccess(given)), path: given.path, movesAside: true }];
  },
  // The only paths that a dry run must assume to have changed.
  writes: given => (given.state === 'empty' ? [given.path, asideOf(given)] : [given.path]),
  // The plan warns if the platform may delete these files.
  keeps(given, host, found) {
    const moves = found ? movesContents(found, given) : given.state === 'empty';
    return moves ? [{ host, path: `${asideOf(given)}/`, what: 'the old data' }] : [];
  },
  async describeDeletions(probe, given) {
    const series = { keep: given.state === 'empty' ? given.keep : 0, prefix: '', added: 1 };
    return describeSurplus(asideOf(given), [await findSurplus(probe, asideOf(given), series)]);
  },
  async apply(host, given, found) {
    const { path } = given;
    if (!found.exists) await runChecked(host, ['mkdir', '-p', '--', path]);
    let movedTo = '';
    if (movesContents(found, given)) {
      await refuseWhileActive(host, given);
      movedTo = `${asideOf(given)}/${fileTimestamp(host.clock.now())}`;
      await runChecked(host, ['mkdir', '-p', '-m', '0700', '--', movedTo]);
      await runChecked(host, [
        'find',
        '-H',
        path,
        '-mindepth',
        '1',
        '-maxdepth',
        '1',
        '-exec',
        'mv',
        '-t',
        movedTo,
        '--',
        '{}',
        '+',
      ]);
    }
    const series = { keep: given.keep, prefix: '', fresh: movedTo, holds: 'directories' } as const;
    const retention = movedTo === '' ? NOTHING_DELETED : await applyRetention(host, series);
    for (const command of permissionCommands([path], given)) await runChecked(host, command);
    return { moved_to: movedTo, ...retention };
  },
  byHand(given, { host }, found) {
    const path = shellCommand([given.path]);
    const owner = `${given.owner ?? ''}${given.group === undefined ? '' : `:${given.group}`}`;
    const aside = `${shellCommand([asideOf(given)])}/$(date -u +%Y%m%dT%H%M%SZ)`;
    const commands: string[] = [];
    if (!found.exists) commands.push(`mkdir -p ${path}`);
    if (movesContents(found, given)) {
      const move = `find -H ${path} -mindepth 1 -maxdepth 1 -exec mv -t "$aside" -- {} +`;
      commands.push(`aside=${aside}; mkdir -p -m 0700 "$aside" && ${move}`);
    }
    if (owner !== '') commands.push(`chown ${owner} ${path}`);
    if (given.mode !== undefined) commands.push(`chmod ${given.mode} ${path}`);
    return commands.map(command => ({ host, command }));
  },
});

function refusalOfAside(given: Params): string | undefined {
  if (given.state !== 'empty') return undefined;
  const wrong = pathRefusal(asideOf(given), false);
  if (wrong !== undefined) return wrong;
  const inside = `${plainPath(asideOf(given))}/`.startsWith(`${plainPath(given.path)}/`);
  return inside ? `${asideOf(given)} is inside ${given.path}` : undefined;
}

const asideOf = (given: Params): string => given.aside ?? `${plainPath(given.path)}.aside`;
const changesMode = ({ mode, owner, group }: Params): boolean => (mode ?? owner ?? group) !== undefined;
const movesContents = (found: DirectoryState, given: Params): boolean =>
  given.state === 'empty' && found.contents.length > 0;

const isNumber = (name = ''): boolean => /^\d+$/.test(name);

/** Reads the owner and the group as the task names them, by name or by number. */
async function readDirectory(probe: Probe, given: Params): Promise<DirectoryState | { why: string }> {
  const { path } = given;
  const format = `%a ${isNumber(given.owner) ? '%u' : '%U'} ${isNumber(given.group) ? '%g' : '%G'} %F`;
  const stat = await probe.read(readCommand(['stat', '-L', `--format=${format}`, '--', path]));
  if (stat.code !== 0) {
    if (!/No such file/.test(stat.stderr)) return { why: `${path} on ${probe.name}: ${stat.stderr.trim()}` };
    return { host: probe.name, exists: false, mode: '', owner: '', group: '', contents: [] };
  }
  const [mode = '', owner = '', group = '', ...type] = stat.stdout.trim().split(' ');
  if (type.join(' ') !== 'directory') {
    throw new Failure('task-failed', `${path} on ${probe.name} is not a directory but a ${type.join(' ')}`);
  }
  const list = await probe.read(readCommand(['ls', '-A', '-1', '--', path]));
  if (list.code !== 0) return { why: `${path} on ${probe.name}: ${list.stderr.trim()}` };
  const contents = list.stdout.split('\n').filter(name => name !== '');
  return { host: probe.name, exists: true, mode: octal(mode), owner, group, contents };
}

function changesFrom(found: DirectoryState, given: Params): readonly Change[] {
  const { path } = given;
  const changes: Change[] = [];
  if (!found.exists) changes.push({ what: path, before: 'absent', after: 'a directory' });
  const differs = (what: string, before: string, after: string | undefined): void => {
    if (after !== undefined && before !== after) {
      changes.push({ what: `${path}: ${what}`, after, ...(found.exists ? { before } : {}) });
    }
  };
  if (movesContents(found, given)) {
    const { length } = found.contents;
    const shown = found.contents.slice(0, 3).join(', ') + (length > 3 ? ` and ${length - 3} more` : '');
    changes.push({ what: `${path}: contents`, before: shown, after: `moved below ${asideOf(given)}` });
  }
  differs('mode', found.mode, given.mode === undefined ? undefined : octal(given.mode));
  differs('owner', found.owner, given.owner);
  differs('group', found.group, given.group);
  return changes;
}

async function refuseWhileActive(probe: Probe, { path, unless_active }: Params): Promise<void> {
  if (unless_active === undefined || (isEtcdUnit(unless_active) && isAssumedStopped(probe, probe.name))) return;
  const service = serviceNamed(probe, unless_active);
  const state = await service.readState(probe);
  if (isStopped(state)) return;
  throw stillRunning(
    probe,
    unless_active,
    `${unless_active} on ${probe.name} is ${state}, so ${path} was not changed`,
    {
      note: 'stop it first (under BCM, take the node out of its configuration overlay)',
      choices: [{ purpose: `To see it, on ${probe.name}`, command: service.commands.status }],
    },
  );
}
