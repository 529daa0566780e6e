import { FILE_DETAILS } from '../../../src/host/read-command.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const ask = (path: string, follow = ''): string =>
  `stat ${follow}--format=%f %a %U %G %u %g %s %i %d %h %X %Y %Z -- ${path}`;
const details = (path: string, wanted: string): string => `sh -c ${FILE_DETAILS} sh ${path} ${wanted}`;
const on = (answers: Record<string, string | { code: number; stderr: string }>): NonNullable<ModuleCase['hosts']> => ({
  node001: { answers },
});
const numbers = '0 0 5 12 34 1 100 200 300\n';
const sum = 'a'.repeat(64);

export const cases: readonly ModuleCase[] = [
  {
    name: 'returns the attributes and checksum of a file',
    params: { dest: '/a', checksum_algo: 'sha256' },
    hosts: on({
      [ask('/a')]: `81a4 644 root adm ${numbers}`,
      [details('/a', 'sha256sum mime attributes')]:
        `rw-\n8 4096 0 0\n${sum}  -\ntext/plain; charset=us-ascii\n125 -----ia-e-- /a\n`,
    }),
    expect: {
      result: {
        stat: {
          exists: true,
          path: '/a',
          mode: '0644',
          isreg: true,
          isdir: false,
          islnk: false,
          ischr: false,
          isblk: false,
          isfifo: false,
          issock: false,
          size: 5,
          uid: 0,
          gid: 0,
          pw_name: 'root',
          gr_name: 'adm',
          inode: 12,
          dev: 34,
          nlink: 1,
          atime: 100,
          mtime: 200,
          ctime: 300,
          checksum: sum,
          ...{ readable: true, writeable: true, executable: false, isuid: false, isgid: false },
          ...{ rusr: true, wusr: true, xusr: false, rgrp: true, wgrp: false, xgrp: false },
          ...{ roth: true, woth: false, xoth: false, blocks: 8, block_size: 4096, device_type: 0 },
          ...{ mimetype: 'text/plain', charset: 'us-ascii', version: '125' },
          ...{ attributes: ['immutable', 'append', 'extents'], attr_flags: 'iae' },
        },
      },
    },
  },
  {
    name: 'a directory has no checksum',
    params: { path: '/d', get_checksum: true, get_mime: false, get_attributes: false, follow: true },
    hosts: on({
      [ask('/d', '-L ')]: `41ed 755 root root ${numbers}`,
      [details('/d', '  ')]: 'rwx\n8 4096 0 0\n\n\n\n',
    }),
    expect: { result: { stat: { exists: true, isdir: true, isreg: false, mode: '0755' } } },
  },
  {
    name: 'returns the target of a link',
    params: { path: '/l' },
    hosts: on({
      [ask('/l')]: `a1ff 777 root root ${numbers}`,
      [details('/l', ' mime attributes')]: 'rwx\n0 4096 0 0\n\ninode/symlink; charset=binary\n\n../b\0/b\0',
    }),
    expect: { result: { stat: { islnk: true, lnk_target: '../b', lnk_source: '/b' } } },
  },
  {
    name: 'returns `exists: false` for a missing path',
    params: { path: '/n' },
    hosts: on({ [ask('/n')]: { code: 1, stderr: "stat: cannot statx '/n': No such file or directory\n" } }),
    expect: { result: { stat: { exists: false } } },
  },
  {
    name: 'fails if permission is denied, instead of reporting the path as missing',
    params: { path: '/root/x' },
    hosts: on({ [ask('/root/x')]: { code: 1, stderr: "stat: cannot statx '/root/x': Permission denied\n" } }),
    expect: { failure: { code: 'task-failed', message: /Permission denied/ } },
  },
];
