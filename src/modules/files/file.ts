import { Failure } from '../../core/failure.ts';
import type { Risk } from '../../core/guard.ts';
import { fileRisk } from '../../core/guard.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { Change, ModuleFinding } from '../../core/module.ts';
import { converge } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import type { Json } from '../../core/value.ts';
import { givenAccess } from '../../etcd/client/access.ts';
import { ENVIRONMENT_MODULE } from '../../etcd/client/schemas.ts';
import { touchesDataDirectory } from '../../host/shell-analysis/data-directory.ts';
import { ignoredOption } from '../common/common-params.ts';
import { HOST_PATH, isAlwaysSystemDirectory, isSystemDirectory, plainPath } from '../common/paths.ts';
import { runChecked } from '../common/run-checked.ts';
import { serviceRisk } from '../common/service-risk.ts';
import { permissionParams } from './file-params.ts';
import {
  type ModeTarget,
  modeArgument,
  permissionChanges,
  permissionCommands,
  type WantedPermissions,
} from './file-permissions.ts';
import { type PathState, readPath } from './file-state.ts';
import { attributesOf, type FileStatus } from './file-status.ts';

const time = (which: string) =>
  Type.String({
    default: 'now',
    pattern: '^(now|preserve|\\d{12}(\\.\\d\\d?)?)$',
    description: `With \`state: touch\`: the ${which} time: \`now\`, \`preserve\`, or \`YYYYMMDDHHMM.SS\`.`,
  });
const timeFormat = Type.String({
  default: '%Y%m%d%H%M.%S',
  ...ignoredOption('times are always read as `YYYYMMDDHHMM.SS`', ['%Y%m%d%H%M.%S']),
});

const params = closedObject({
  path: Type.String({ ...HOST_PATH, 'x-quorate-aliases': ['dest', 'name'], description: 'The path on the host.' }),
  state: Type.Optional(
    Type.Enum(['file', 'directory', 'link', 'hard', 'touch', 'absent'], {
      description:
        '`file` requires an existing regular file. `touch` creates a missing file and sets its times. By default, only mode and owner of an existing path are set.',
    }),
  ),
  src: Type.Optional(
    Type.String({ minLength: 1, description: 'The target of a `link`, or the file that a `hard` link is made of.' }),
  ),
  force: Type.Boolean({
    default: false,
    description: 'Let a link replace an existing file, and lead to a target that does not exist.',
  }),
  follow: Type.Optional(
    Type.Boolean({
      description:
        'Change what a symbolic link leads to, not the link itself. By default, that holds for `path`, but not for the links that `recurse` finds in it.',
    }),
  ),
  recurse: Type.Boolean({
    default: false,
    description: 'With `state: directory`: also set mode and owner of everything in it.',
  }),
  ...permissionParams,
  access_time: time('access'),
  modification_time: time('modification'),
  access_time_format: timeFormat,
  modification_time_format: timeFormat,
  environment_module: ENVIRONMENT_MODULE,
});

const returns = Type.Object({
  path: Type.String(),
  dest: Type.String({ description: 'The same as `path`.' }),
  state: Type.String({ description: '`absent`, `file`, `directory`, `link` …' }),
  mode: Type.String({ description: "Four octal digits; '' if the path does not exist." }),
  owner: Type.String(),
  group: Type.String(),
  uid: Type.Optional(Type.Integer()),
  gid: Type.Optional(Type.Integer()),
  size: Type.Optional(Type.Integer({ description: 'Bytes.' })),
  src: Type.Optional(Type.String({ description: 'The target of a link.' })),
});

type Params = Static<typeof params>;

export const file = converge<typeof params, typeof returns, PathState>({
  name: 'file',
  summary: 'Creates a file, directory or link, sets its mode and owner, or deletes it.',
  description: [
    'A symbolic link is followed, except with `state: absent` and `follow: false`: mode and owner go to what it leads to. A link never replaces a directory, and replaces a',
    'file only with `force`. Directories that are created on the way to `path` get the same mode and owner.',
    '',
    '`state: absent` permanently deletes a directory with all its contents, within its file system. To keep the contents, use `directory` with',
    '`state: empty`. System directories and devices are refused. The guards treat deleting a directory `member`, or anything in `/var/lib/etcd`, as wiping a',
    'member.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'A directory',
      yaml: ['- file:', '    path: /cm/local/backup/etcd', '    state: directory', "    mode: '0700'"].join('\n'),
    },
    { title: 'A link', yaml: ['- file:', '    path: /opt/etcd', '    state: link', '    src: etcd-3.5.16'].join('\n') },
    { title: 'Delete a directory', yaml: ['- file:', '    path: /tmp/restore', '    state: absent'].join('\n') },
  ],
  guarded: false,
  ofHost: true, // The other head node does not share this state.
  lint: findings,
  async observe(probe, written, applied) {
    const given = withState(written);
    const wrong = findings(given).find(({ severity }) => severity === 'error');
    if (wrong !== undefined) throw new Failure('invalid-value', wrong.message, wrong.hint ? { note: wrong.hint } : {});
    const found = await readPath(probe, given);
    if ('why' in found) return { kind: 'unknown', why: found.why };
    if (given.state !== written.state && found.status?.type !== 'link')
      throw new Failure('invalid-value', `${given.path} on ${probe.name} is no link, so \`src\` needs \`state: link\``);
    const changes = changesFrom(found, given, applied);
    if (changes.length > 0) return { kind: 'differs', state: found, changes, current: resultOf(given, found) };
    return { kind: 'same', state: found, result: resultOf(given, found) };
  },
  risks(given, found): readonly Risk[] {
    if (given.state !== 'absent' || !found.holdsMember) return [fileRisk(found.host, [given.path])];
    return [{ ...serviceRisk('wipe', [found.host], givenAccess(given)), path: given.path }];
  },
  expectedRisks: ({ path, state, environment_module: module }) => {
    if (state !== 'absent' || typeof path !== 'string' || !touchesDataDirectory(path)) return [];
    const access = typeof module === 'string' ? givenAccess({ environment_module: module }) : {};
    return [serviceRisk('wipe', [], access)];
  },
  async apply(host, given, found) {
    for (const argv of commandsFor(given, found)) await runChecked(host, argv);
  },
  byHand: (given, { host }, found) => commandsFor(given, found).map(argv => ({ host, command: shellCommand(argv) })),
});

/** Defaults `state` to `link` if `src` is given. As in Ansible, `src` alone changes the target of an existing link. */
const withState = (given: Params): Params =>
  given.src === undefined ? given : { ...given, state: given.state ?? 'link' };

type Commands = readonly (readonly string[])[];

/** The commands that create the requested state. */
function commandsFor(written: Params, found: PathState): Commands {
  const given = withState(written);
  const { path, src = '' } = given;
  const permissions = permissionsFor(given, found);
  switch (given.state) {
    case 'absent':
      return [['rm', '-rf', '--one-file-system', '--', plainPath(path)]];
    case 'link':
      return [...(found.isLinked ? [] : [['ln', '-sfT', '--', src, path]]), ...permissions];
    case 'hard':
      return [...(found.isLinked ? [] : [['ln', '-fT', '--', src, path]]), ...permissions];
    case 'directory':
      return [...(found.status === undefined ? [['mkdir', '-p', '--', path]] : []), ...permissions];
    case 'touch':
      return [...touchCommands(given, found.status), ...permissions];
    default:
      return permissions;
  }
}

function modeTarget(state: Params['state'], { destination, status, umask }: PathState): ModeTarget {
  return { status: destination ?? status, type: state === 'directory' ? 'directory' : 'file', umask };
}

function permissionsFor({ path, follow, state, mode, owner, group, recurse }: Params, found: PathState): Commands {
  const isLink = (state === 'link' && !found.destination) || (follow === false && found.status?.type === 'link');
  const wanted: WantedPermissions = {
    mode: mode === undefined ? undefined : modeArgument(mode, modeTarget(state, found)),
    owner,
    group,
  };
  const commands = permissionCommands([...found.missingParents, path], wanted, { ofLink: isLink });
  if (!recurse || found.differing === 0) return commands;
  const within = { ...wanted, ...(mode === undefined ? {} : { mode }) };
  const onEach = (option: string, tests: readonly string[], each: Commands): Commands =>
    each.map(argv => ['find', option, path, '-mindepth', '1', ...tests, '-exec', ...argv, '+']);
  return [
    ...commands,
    ...onEach('-H', ['-type', 'l'], permissionCommands(['{}'], within, { ofLink: true })),
    ...onEach(found.followsLinks ? '-L' : '-H', ['!', '-type', 'l'], permissionCommands(['{}'], within)),
  ];
}

/**
 * Returns the `touch` commands that set a file's times, or none if it exists and both times are preserved. A new file
 * starts with the current time.
 */
function touchCommands({ path, access_time, modification_time }: Params, status: FileStatus | undefined): Commands {
  const times = [
    ['-a', access_time],
    ['-m', modification_time],
  ] as const;
  if (times.every(([, time]) => time === 'now')) return [['touch', '--', path]];
  const changes = times.flatMap(([which, time]) => {
    if (time === 'preserve' || (time === 'now' && status === undefined)) return [];
    return [['touch', which, ...(time === 'now' ? [] : ['-t', time.replace(/\.(\d)$/, '.0$1')]), '--', path]];
  });
  return status === undefined ? [['touch', '--', path], ...changes] : changes;
}

/** System directories in which `recurse` is allowed, because the system does not depend on their contents. */
const OF_SITE = /^\/usr\/local\/(?:bin|sbin|lib|share|etc)$/;

function findings(given: Readonly<Record<string, Json>>): readonly ModuleFinding[] {
  const { path, state, src, recurse } = given;
  const error = (at: string, message: string): readonly ModuleFinding[] => [{ at: [at], severity: 'error', message }];
  // Any other path may be a plain file or may not exist, which can be checked only on the host.
  if (state === 'absent' && typeof path === 'string' && isAlwaysSystemDirectory(path))
    return error('path', `${path} is a system directory`);
  if (recurse === true && typeof path === 'string' && isSystemDirectory(path) && !OF_SITE.test(plainPath(path))) {
    const hint = 'remove `recurse`, or name a directory inside it';
    return [{ at: ['path'], severity: 'error', message: `${path} is a system directory`, hint }];
  }
  if ((state === 'link' || state === 'hard') && src === undefined) {
    return [{ at: [], severity: 'error', message: 'a link needs `src`', hint: 'set `src` to the target of the link' }];
  }
  if (recurse === true && state !== undefined && state !== 'directory') {
    return error('recurse', '`recurse` needs `state: directory`');
  }
  if (state === undefined && src !== undefined) {
    const message = '`src` without `state` fails unless the path is a link already';
    return [{ at: ['src'], severity: 'warning', message, hint: 'add `state: link`' }];
  }
  if (state !== 'link' && state !== 'hard' && src !== undefined) {
    return error('src', '`src` needs `state: link` or `state: hard`');
  }
  if (state !== 'link' || given.mode === undefined || given.follow !== false) return [];
  return [{ at: ['mode'], severity: 'warning', message: '`mode` has no effect: a link has no mode of its own' }];
}

function changesFrom(found: PathState, given: Params, applied: PathState | undefined): readonly Change[] {
  const { status, target, isLinked } = found;
  const { path, state, src } = given;
  if (state === 'absent') return status === undefined ? [] : [{ what: path, before: status.type, after: 'absent' }];
  const { mode: _mode, ...ownership } = given;
  const wanted = state === 'link' && !found.destination ? ownership : given;
  const permissions = permissionChanges(path, modeTarget(state, found), wanted);
  if (state === 'link' || state === 'hard') {
    if (isLinked) return permissions;
    let before: string;
    if (status === undefined) before = 'absent';
    else if (status.type === 'link') before = `a link to ${target}`;
    else before = status.type;
    return [{ what: path, before, after: `a ${state === 'hard' ? 'hard ' : ''}link to ${src}` }, ...permissions];
  }
  if (status === undefined) {
    return [{ what: path, before: 'absent', after: state === 'directory' ? 'a directory' : 'a file' }, ...permissions];
  }
  const isTouched = state === 'touch' && applied === undefined && touchCommands(given, status).length > 0;
  const entries = `${found.differing} ${found.differing === 1 ? 'entry' : 'entries'}`;
  const contents = { what: `${path}: mode and owner of ${entries} in it`, after: 'as in the task' };
  return [
    ...(isTouched ? [{ what: `${path}: time`, after: 'now' }] : []),
    ...permissions,
    ...(found.differing > 0 ? [contents] : []),
  ];
}

function resultOf({ path, state, src }: Params, { status, target }: PathState): Static<typeof returns> {
  const common = { path, dest: path };
  if (status === undefined) return { ...common, state: 'absent', mode: '', owner: '', group: '' };
  const { type } = status;
  const hardLinkSource = state === 'hard' && src !== undefined ? { src } : {};
  return {
    ...common,
    state: state === 'hard' ? 'hard' : type,
    ...attributesOf(status),
    ...(type === 'link' ? { src: target } : hardLinkSource),
  };
}
