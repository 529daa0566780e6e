import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { FILE_DETAILS, readCommand } from '../../host/read-command.ts';
import { HOST_PATH } from '../common/paths.ts';
import { type FileStatus, fileStatus } from './file-status.ts';

const ALGORITHMS = ['md5', 'sha1', 'sha224', 'sha256', 'sha384', 'sha512'] as const;
type Algorithm = (typeof ALGORITHMS)[number];

const params = closedObject({
  path: Type.String({ ...HOST_PATH, 'x-quorate-aliases': ['dest', 'name'], description: 'The path on the host.' }),
  follow: Type.Boolean({ default: false, description: 'Follow a symbolic link.' }),
  get_checksum: Type.Boolean({ default: true, description: 'Compute the checksum of a regular file.' }),
  checksum_algorithm: Type.Enum([...ALGORITHMS], {
    default: 'sha1',
    description: 'The algorithm of the checksum.',
    'x-quorate-aliases': ['checksum', 'checksum_algo'],
  }),
  get_md5: Type.Boolean({
    default: false,
    description: 'Accepted for playbooks of older versions of Ansible.',
    'x-quorate-ignored': 'use `checksum_algorithm: md5`',
    'x-quorate-same': [false],
  }),
  get_mime: Type.Boolean({
    default: true,
    description: 'Determine the MIME type and the character set, if the host has `file`.',
    'x-quorate-aliases': ['mime', 'mime_type', 'mime-type'],
  }),
  get_attributes: Type.Boolean({
    default: true,
    description: 'Read the attributes, if the file system has any.',
    'x-quorate-aliases': ['attr', 'attributes'],
  }),
});

const flag = (description: string) => Type.Optional(Type.Boolean({ description }));
const number = (description?: string) => Type.Optional(Type.Integer(description === undefined ? {} : { description }));
const text = (description: string) => Type.Optional(Type.String({ description }));

const returns = Type.Object({
  stat: Type.Object({
    exists: Type.Boolean({ description: 'If false, there are no other fields.' }),
    path: Type.Optional(Type.String()),
    mode: text("Four octal digits: '0644'."),
    isreg: Type.Optional(Type.Boolean()),
    isdir: Type.Optional(Type.Boolean()),
    islnk: Type.Optional(Type.Boolean()),
    ischr: Type.Optional(Type.Boolean()),
    isblk: Type.Optional(Type.Boolean()),
    isfifo: Type.Optional(Type.Boolean()),
    issock: Type.Optional(Type.Boolean()),
    isuid: flag('It has the setuid bit.'),
    isgid: flag('It has the setgid bit.'),
    readable: flag('The user of the task can read it.'),
    writeable: flag('The user of the task can write it.'),
    executable: flag('The user of the task can execute it.'),
    rusr: flag('Its owner can read it; likewise `wusr`, `xusr`, and the same for `grp` and `oth`.'),
    wusr: Type.Optional(Type.Boolean()),
    xusr: Type.Optional(Type.Boolean()),
    rgrp: Type.Optional(Type.Boolean()),
    wgrp: Type.Optional(Type.Boolean()),
    xgrp: Type.Optional(Type.Boolean()),
    roth: Type.Optional(Type.Boolean()),
    woth: Type.Optional(Type.Boolean()),
    xoth: Type.Optional(Type.Boolean()),
    size: number('Bytes.'),
    blocks: number('Blocks of 512 bytes.'),
    block_size: number(),
    uid: number(),
    gid: number(),
    pw_name: text('The owner.'),
    gr_name: text('The group.'),
    inode: number(),
    dev: number(),
    device_type: number('For a device: its number.'),
    nlink: number(),
    atime: Type.Optional(Type.Number({ description: 'In seconds since the epoch, like `mtime` and `ctime`.' })),
    mtime: Type.Optional(Type.Number()),
    ctime: Type.Optional(Type.Number()),
    lnk_target: text('The target of a link, as written.'),
    lnk_source: text('The resolved target of a link.'),
    checksum: text('In hex; only with `get_checksum`, and for a regular file that can be read.'),
    mimetype: text('Such as `text/plain`; `unknown` if it cannot be determined.'),
    charset: text('Such as `us-ascii`.'),
    attributes: Type.Optional(Type.Array(Type.String(), { description: 'Such as `immutable`.' })),
    attr_flags: text('The same as letters, as lsattr(1) prints them.'),
    version: Type.Optional(
      Type.Union([Type.String(), Type.Null()], { description: 'The version that the file system gives the file.' }),
    ),
  }),
});

type Params = Static<typeof params>;
type Stat = Static<typeof returns>['stat'];

export const stat = observe<typeof params, typeof returns>({
  name: 'stat',
  summary: 'Reads the status of a file.',
  description: [
    "The fields are those of Ansible's `stat`. The checksum of a large file takes time: set `get_checksum: false` if you don't need it.",
    'If the path cannot be accessed, the task fails instead of reporting that it does not exist.',
  ].join('\n'),
  params,
  returns,
  answer: ({ stat: { exists } }) => exists, // The verdict that the task shows: "yes" or "no".
  examples: [
    {
      title: 'Only if an old data directory was moved aside',
      yaml: [
        '- stat:',
        '    path: /var/lib/etcd.aside',
        '  register: aside',
        '- debug:',
        '    msg: there is an old data directory',
        '  when: aside.stat.exists',
      ].join('\n'),
    },
  ],
  foresees: false, // Check mode skips it once a change has been skipped.
  isInstant: true, // Never waits, so the runner may read ahead.
  async observe(probe, given) {
    const { path, follow } = given;
    const found = await fileStatus(probe, path, follow);
    if (found === undefined) return { stat: { exists: false } };
    if ('why' in found) throw new Failure('task-failed', found.why);
    return { stat: { exists: true, path, ...fields(found), ...(await details(probe, given, found)) } };
  },
});

function fields(found: FileStatus): Partial<Stat> {
  const { type, mode, size, uid, gid, inode, atime, mtime, ctime } = found;
  const bits = Number.parseInt(mode, 8);
  const has = (bit: number): boolean => (bits & bit) !== 0;
  return {
    mode: mode.padStart(4, '0'),
    isreg: type === 'file',
    isdir: type === 'directory',
    islnk: type === 'link',
    ischr: type === 'character',
    isblk: type === 'block',
    isfifo: type === 'fifo',
    issock: type === 'socket',
    isuid: has(0o4000),
    isgid: has(0o2000),
    rusr: has(0o400),
    wusr: has(0o200),
    xusr: has(0o100),
    rgrp: has(0o40),
    wgrp: has(0o20),
    xgrp: has(0o10),
    roth: has(4),
    woth: has(2),
    xoth: has(1),
    size,
    uid,
    gid,
    inode,
    atime,
    mtime,
    ctime,
    pw_name: found.owner,
    gr_name: found.group,
    dev: found.device,
    nlink: found.links,
  };
}

/** Reads the details that stat(2) does not provide, with one more command on the host. */
async function details(probe: Probe, given: Params, { type }: FileStatus): Promise<Partial<Stat>> {
  const { path, get_checksum, checksum_algorithm, get_mime, get_attributes } = given;
  const sum = get_checksum && type === 'file' ? `${checksum_algorithm}sum` : '';
  const wanted = [sum, get_mime ? 'mime' : '', get_attributes ? 'attributes' : ''];
  const { stdout } = await probe.read(readCommand(['sh', '-c', FILE_DETAILS, 'sh', path, ...wanted]));
  const [rights = '', numbers = '', checksum = '', mime = '', attributes = '', ...targets] = stdout.split('\n');
  const [blocks, block_size] = numbers.split(' ').map(Number);
  const [hash = ''] = checksum.split(' ');
  const [target, source] = targets.join('\n').split('\0');
  return {
    readable: rights.includes('r'),
    writeable: rights.includes('w'),
    executable: rights.includes('x'),
    ...(blocks === undefined || block_size === undefined ? {} : { blocks, block_size }),
    device_type: deviceNumber(numbers),
    ...(hash === '' ? {} : { checksum: hash }),
    ...(get_mime ? mimeFields(mime) : {}),
    ...(get_attributes ? attributeFields(attributes) : {}),
    ...(type === 'link' && target !== undefined && source !== undefined
      ? { lnk_target: target, lnk_source: source }
      : {}),
  };
}

/** Linux's dev_t from the major and minor number, which `stat` prints in hex. */
function deviceNumber(numbers: string): number {
  const [major = 0, minor = 0] = numbers
    .split(' ')
    .slice(2)
    .map(part => Number.parseInt(part, 16) || 0);
  return (minor & 0xff) | (major << 8) | ((minor & ~0xff) << 12);
}

function mimeFields(line: string): Partial<Stat> {
  const [, mimetype = 'unknown', charset = 'unknown'] = /^([^;]+); charset=(\S+)/.exec(line) ?? [];
  return { mimetype, charset };
}

/** The attributes that lsattr(1) prints, by letter. */
const ATTRIBUTES: Readonly<Record<string, string>> = {
  A: 'noatime',
  a: 'append',
  c: 'compressed',
  C: 'nocow',
  d: 'nodump',
  D: 'dirsync',
  e: 'extents',
  E: 'encrypted',
  h: 'blocksize',
  i: 'immutable',
  I: 'indexed',
  j: 'journalled',
  N: 'inline',
  s: 'zero',
  S: 'synchronous',
  t: 'notail',
  T: 'blockroot',
  u: 'undelete',
  X: 'compressedraw',
  Z: 'compresseddirty',
};

function attributeFields(line: string): Partial<Stat> {
  const [version = '', letters = ''] = line.trim().split(/\s+/);
  const attr_flags = letters.replaceAll('-', '');
  return {
    version: version === '' ? null : version,
    attributes: [...attr_flags].flatMap(letter => ATTRIBUTES[letter] ?? []),
    attr_flags,
  };
}

/** The checksum of a file on the host, in hex. Throws Failure `task-failed` if it cannot be read. */
export async function checksumOf(probe: Probe, path: string, algorithm: Algorithm): Promise<string> {
  const out = await probe.read(readCommand([`${algorithm}sum`, '--', path]));
  // The line begins with a backslash if the file name has special characters.
  const sum = /^\\?([0-9a-f]+) /.exec(out.stdout)?.[1];
  if (out.code === 0 && sum !== undefined) return sum;
  throw new Failure('task-failed', `${path} on ${probe.name} cannot be read: ${out.stderr.trim()}`);
}
