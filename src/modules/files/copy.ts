import { bytesOfText } from '../../core/ansible/bytes.ts';
import { exactParameter, pythonJson } from '../../core/ansible/forms.ts';
import { digest } from '../../core/digest.ts';
import { Failure } from '../../core/failure.ts';
import type { LocalFile, Probe } from '../../core/host.ts';
import { converge, type ModuleFinding } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import type { Json } from '../../core/value.ts';
import { absolutePath } from '../../host/host-path.ts';
import { DECRYPT, fixedSwitch } from '../common/common-params.ts';
import {
  type CopyState,
  type Entry,
  entriesOf,
  entriesOnHost,
  observeCopy,
  observeDirectory,
  risksOfCopy,
  stepsOfCopy,
  writeCopy,
} from './copy-files.ts';
import { FILE_MODE } from './file-params.ts';
import { fileStatus } from './file-status.ts';
import { type FileToWrite, writeParams, writeResult } from './write-file.ts';

const anyJson = Type.Unsafe<Json>({});

const params = closedObject({
  ...writeParams,
  content: Type.Optional(
    Type.Union([Type.String(), Type.Record(Type.String(), anyJson), Type.Array(anyJson)], {
      description: 'The whole content of the file, in UTF-8. A map or a list is written as JSON.',
    }),
  ),
  src: Type.Optional(
    Type.String({
      pattern: '^[^\\n\\r]+$',
      description:
        'The file to copy: on this machine, next to the playbook or in its `files/`; with `remote_src: true`, a path on the host.',
    }),
  ),
  remote_src: Type.Boolean({ default: false, description: '`src` is on the host of the task.' }),
  checksum: Type.Optional(Type.String({ description: 'The SHA-1 that `src` must have, in hex.' })),
  directory_mode: Type.Optional(
    Type.String({
      'x-quorate-mode': true,
      pattern: `${FILE_MODE.pattern}|^preserve$`,
      description: 'The mode of the directories that the task creates.',
    }),
  ),
  local_follow: fixedSwitch(true, 'a symbolic link on this machine is always followed'),
  decrypt: DECRYPT,
});

type Params = Static<typeof params>;

export const copy = converge<typeof params, typeof writeResult, CopyState>({
  name: 'copy',
  summary: 'Writes a file with given content, or copies a file from this machine or on the host.',
  description: [
    'The content is compared by its SHA-256, and a file is replaced atomically. Files from this machine can have up to 64 MiB in all. A directory',
    'is copied with everything in it; with a slash at the end of `src`, only its contents are. If the directory is on the host,',
    'whatever the task creates or overwrites gets the mode of its source. For a large directory, use `rsync_dir`.',
    '',
    'The guards treat writing into `/var/lib/etcd`, or into the data directory of a member elsewhere, as wiping that member.',
  ].join('\n'),
  params,
  returns: writeResult,
  examples: [
    {
      title: 'A small file',
      yaml: ['- copy:', '    dest: /etc/motd', '    content: "etcd is being extended\\n"'].join('\n'),
    },
    {
      title: 'A file next to the playbook, or in its files/',
      yaml: ['- copy:', '    src: etcd.conf', '    dest: /etc/etcd.conf', "    mode: '0600'"].join('\n'),
    },
    {
      title: 'A copy on the host',
      yaml: ['- copy:', '    src: /etc/etcd.conf', '    dest: /root/etcd.conf', '    remote_src: true'].join('\n'),
    },
  ],
  guarded: false,
  ofHost: true, // The other head node does not share this state.
  lint: findings,
  localFiles: ({ src, remote_src }): Readonly<Record<string, string>> =>
    typeof src === 'string' && (remote_src === undefined || remote_src === false) ? { src } : {},
  async observe(probe, given) {
    const wrong = findings(given).find(({ severity }) => severity === 'error');
    if (wrong !== undefined) throw new Failure('invalid-value', wrong.message);
    const { mode, ...wanted } = fileToWrite(given, probe);
    const preserved = mode === 'preserve' ? await modeOfSource(probe, given) : mode;
    const complete = { ...wanted, ...(preserved === undefined ? {} : { mode: preserved }) };
    const hostFile = wanted.hostFile === undefined ? {} : { hostFile: await absolutePath(wanted.hostFile, probe) };
    const directory = await directoryToCopy(probe, hostFile.hostFile);
    return directory === undefined
      ? await observeCopy(probe, [{ ...complete, ...hostFile }])
      : await observeDirectory(probe, given, { ...wanted, mode }, directory);
  },
  risks: (_given, found) => risksOfCopy(found),
  apply: async (host, given, found) => await writeCopy(host, found, given),
  byHand: (given, { host }, found) => stepsOfCopy(host, found, given),
});

function fileToWrite(given: Params, { files, paramsForm }: Probe): FileToWrite {
  const { content, src, remote_src } = given;
  const name = src?.replace(/^.*\//, '');
  if (content !== undefined) {
    // Format the JSON as Python does, so that a file that Ansible wrote stays unchanged.
    const text = typeof content === 'string' ? content : pythonJson(exactParameter('content', content, paramsForm));
    return { ...given, name: undefined, bytes: bytesOfText(text), isTyped: text.isWellFormed(), isPrivate: false };
  }
  if (remote_src) return { ...given, name, hostFile: src ?? '', isTyped: false, isPrivate: false };
  const file = files.get('src');
  if (!file) throw new Failure('file-not-found', `there is no file ${src} on this machine`);
  refuseOtherChecksum(given, file);
  return { ...given, name, bytes: file.bytes, isTyped: false, isPrivate: file.private === true };
}

function refuseOtherChecksum({ checksum }: Params, { path, bytes }: LocalFile): void {
  const found = checksum === undefined ? undefined : digest('sha1', bytes).toString('hex');
  if (found === checksum?.toLowerCase()) return;
  throw new Failure('task-failed', `${path} has the SHA-1 ${found}, not ${checksum}`);
}

/** Returns the entries of the source, or undefined if it is not a directory. */
async function directoryToCopy(probe: Probe, hostFile: string | undefined): Promise<readonly Entry[] | undefined> {
  if (hostFile === undefined) {
    const entries = probe.files.get('src')?.entries;
    return entries && entriesOf(entries);
  }
  const status = await fileStatus(probe, hostFile, true);
  const isDirectory = status !== undefined && 'type' in status && status.type === 'directory';
  if (!isDirectory) return undefined;
  const itself = { path: '', mode: status.mode, isPrivate: false, isDirectory, hostFile };
  return [itself, ...(await entriesOnHost(probe, hostFile.replace(/(?<!\/)\/+$/, '')))];
}

/** Returns the mode of the source file, for `mode: preserve`. */
async function modeOfSource(probe: Probe, { src = '', remote_src }: Params): Promise<string | undefined> {
  if (!remote_src) return probe.files.get('src')?.mode;
  const status = await fileStatus(probe, await absolutePath(src, probe), true);
  return status && 'mode' in status ? status.mode : undefined;
}

function findings({ content, src }: Readonly<Record<string, unknown>>): readonly ModuleFinding[] {
  const error = (at: string[], message: string): ModuleFinding[] => [{ at, severity: 'error', message }];
  if (content !== undefined && src !== undefined) return error(['src'], 'copy takes either content or src');
  if (content === undefined && src === undefined) return error([], 'copy needs `content` or `src`');
  return [];
}
