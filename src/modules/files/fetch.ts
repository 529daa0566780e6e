import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import { noRisks } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { converge, type Same } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { absolutePath } from '../../host/host-path.ts';
import { readCommand } from '../../host/read-command.ts';
import { fixedSwitch, ignoredOption } from '../common/common-params.ts';
import { HOST_PATH } from '../common/paths.ts';
import { runChecked } from '../common/run-checked.ts';
import { newMode, readUmask } from './file-permissions.ts';
import { fileStatus } from './file-status.ts';

const ignored = Type.Optional(Type.String(ignoredOption('as in Ansible; use `file` on this machine')));

const params = closedObject({
  src: Type.String({ ...HOST_PATH, description: 'The file on the host.' }),
  dest: Type.String({
    pattern: '^[^\\n\\r]+$',
    'x-quorate-beside-playbook': true,
    description:
      'A directory on this machine: the file gets the path `dest/HOST/src`. A relative path begins beside the playbook.',
  }),
  flat: Type.Boolean({
    default: false,
    description: '`dest` is the file itself or, with a slash at its end, the directory of the file.',
  }),
  fail_on_missing: Type.Boolean({ default: true, description: 'Fail if the host has no such file.' }),
  mode: ignored,
  owner: ignored,
  group: ignored,
  validate_checksum: fixedSwitch(true, 'the checksum is always compared'),
});
type Params = Static<typeof params>;

const returns = Type.Object({
  dest: Type.Optional(
    Type.String({
      description: 'The path on this machine. It is undefined if the host has no such file.',
    }),
  ),
  file: Type.String({ description: 'The path on the host.' }),
  checksum: Type.Optional(Type.String({ description: 'The SHA-1, in hex. Undefined like `dest`.' })),
  remote_checksum: Type.Optional(Type.String({ description: 'The same.' })),
  msg: Type.Optional(Type.String({ description: 'Why nothing was fetched.' })),
});

interface State {
  /** The absolute path on the local machine. */
  readonly dest: string;
  /** The mode of the copy, which is private if the file on the host is. */
  readonly mode: number;
}

const THIS_MACHINE = 'localhost';

export const fetch = converge<typeof params, typeof returns, State>({
  name: 'fetch',
  summary: 'Copies a file from the host to the machine that runs quorate.',
  description: [
    'The file can have up to 256 MiB. The copy gets 0600 if not everybody can read the file on the host; otherwise the umask decides. To get a file as the value of a',
    'variable, use `read_file` or `slurp`.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'The logs of all hosts, in a directory for each',
      yaml: ['- fetch:', '    src: /var/log/syslog', '    dest: logs'].join('\n'),
    },
  ],
  guarded: false,
  async observe(probe, given) {
    const found = await fileStatus(probe, given.src, true);
    if (found === undefined) {
      if (given.fail_on_missing) throw new Failure('task-failed', `${probe.name} has no file ${given.src}`);
      return nothingFetched(given, 'the remote file does not exist');
    }
    if ('why' in found) return { kind: 'unknown', why: found.why };
    if (found.type === 'directory' && !given.fail_on_missing)
      return nothingFetched(given, 'remote file is a directory, fetch cannot work on directories');
    if (found.type !== 'file') {
      const note = 'pack a directory first: community.general.archive';
      throw new Failure('task-failed', `${given.src} on ${probe.name} is not a file`, { note });
    }
    const here = probe.peer(THIS_MACHINE);
    const dest = await absolutePath(copyOf(given, probe.taskHost?.name ?? probe.name), here);
    const [there, copied] = await Promise.all([checksumOf(probe, given.src), checksumOf(here, dest)]);
    if (there === undefined) return { kind: 'unknown', why: `${given.src} on ${probe.name} cannot be read` };
    const result = { dest, file: given.src, checksum: there, remote_checksum: there };
    if (there === copied) return { kind: 'same', state: { dest, mode: 0 }, result };
    const mode = Number.parseInt(found.mode, 8) & 0o004 ? await usualMode(here, dest) : 0o600;
    const change = { what: dest, before: copied ?? 'absent', after: `as ${given.src}` };
    return { kind: 'differs', state: { dest, mode }, changes: [change], foreseen: result };
  },
  risks: noRisks,
  async apply(host, { src }, { dest, mode }) {
    const bytes = await host.readFile(src);
    if (bytes === undefined) throw new Failure('task-failed', `${src} on ${host.name} is gone`);
    const here = host.peer(THIS_MACHINE);
    await runChecked(here, ['mkdir', '-p', '--', posix.dirname(dest)]);
    await here.writeFile(dest, bytes, mode);
  },
});

/** As in Ansible, an earlier copy keeps its mode, and a new one starts from the umask. */
async function usualMode(here: Probe, dest: string): Promise<number> {
  const earlier = await fileStatus(here, dest, true);
  return earlier && 'mode' in earlier ? Number.parseInt(earlier.mode, 8) : newMode('file', await readUmask(here));
}

function copyOf({ src, dest, flat }: Params, host: string): string {
  if (!flat) return `${dest}/${host}${src}`.replace(/\/+/g, '/');
  return dest.endsWith('/') ? `${dest}${posix.basename(src)}` : dest;
}

/** The outcome with `fail_on_missing: false` if there is no file to fetch. The message is Ansible's. */
function nothingFetched({ src }: Params, reason: string): Same<State, Static<typeof returns>> {
  const result = { file: src, msg: `${reason}, not transferring, ignored` };
  return { kind: 'same', state: { dest: '', mode: 0 }, result };
}

async function checksumOf(probe: Probe, path: string): Promise<string | undefined> {
  const out = await probe.read(readCommand(['sha1sum', '--', path]));
  return out.code === 0 ? /^\\?(\w+)/.exec(out.stdout)?.[1] : undefined;
}
