// Installs the output of `npm run release` on systems without a network or Node. Only the files for this machine's
// architecture can be run here.
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { targets } from '../../../../scripts/release/release.ts';
import { describeOnLab, projectRoot } from '../../../support/lab.ts';

const { stdout: machine } = await execa('uname', ['-m']);
const target = targets.find(one => one.machine === machine);
const { version } = JSON.parse(await readFile(join(projectRoot, 'package.json'), 'utf8'));

/** The first commands of a new user, which need no host. */
const FIRST_STEPS = [
  'quorate self-check',
  "printf -- '- hosts: localhost\\n  tasks:\\n    - command: echo hello\\n' >first.yml",
  'quorate lint first.yml',
  'quorate run first.yml',
].join(' && ');

const HAS_COMPILED_CODE = 'ls /usr/lib/quorate/dist/compiled/lint-*';

describeOnLab('a release', () => {
  let folder: string;
  const released = (name: string) => join(folder, 'first', name);
  const build = (name: string) =>
    execa('node', ['scripts/release.ts', join(folder, name), target?.arch ?? ''], { cwd: projectRoot });
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'quorate-release-test-'));
    await mkdir(join(folder, 'first'));
    await writeFile(released('notes.txt'), 'mine');
    await build('first');
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  /** Runs a script in a separate root file system, without a network. A stub replaces `ssh` if it is missing. */
  async function inRoot(root: string, script: string): Promise<string> {
    const mounts = `mount -t proc proc ${root}/proc; mount --bind /dev ${root}/dev`;
    const inside = `cd /root && ${script}`;
    const clean = ['/usr/bin/env', '-i', 'HOME=/root', 'PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'];
    const { all } = await execa(
      'unshare',
      ['--net', '--mount', 'sh', '-ec', `${mounts}; exec "$@"`, 'sh', 'chroot', root, ...clean, 'sh', '-c', inside],
      { all: true, env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' } },
    );
    return all;
  }

  /** Makes a minimal Debian. It has no libatomic, which Node needs. */
  async function debianRoot(suite: string): Promise<string> {
    const root = join(folder, suite);
    await execa('mmdebstrap', ['--variant=essential', '--include=libstdc++6,openssh-client', suite, root]);
    return root;
  }

  test('leaves other files in its output folder alone', async () => {
    expect(await readFile(released('notes.txt'), 'utf8')).toBe('mine');
  });

  test('is byte for byte the same if it is built twice from one commit', async () => {
    await build('second');
    expect(await readFile(join(folder, 'second/SHA256SUMS'), 'utf8')).toBe(
      await readFile(released('SHA256SUMS'), 'utf8'),
    );
  });

  test('the single-file installer works on a system without any C library', async () => {
    const root = join(folder, 'busybox');
    for (const name of ['bin', 'usr/bin', 'proc', 'dev', 'root', 'tmp', 'etc'])
      await mkdir(join(root, name), { recursive: true });
    await cp('/bin/busybox', join(root, 'bin/busybox'));
    await writeFile(join(root, 'usr/bin/ssh'), '#!/bin/sh\necho "OpenSSH, stood in for" >&2\n', { mode: 0o755 });
    await execa('chroot', [root, '/bin/busybox', '--install', '-s', '/bin'], { env: { PATH: '/usr/sbin:/usr/bin' } });
    await execa('ln', ['-s', '/bin/busybox', join(root, 'usr/bin/env')]);
    await cp(released(`quorate-${version}-linux-${target?.arch}.run`), join(root, 'root/quorate.run'));
    const said = await inRoot(root, `sh quorate.run && ls /opt/quorate/*/dist/compiled/lint-* && ${FIRST_STEPS}`);
    expect(said).toContain('type next: quorate status');
    expect(said).toContain('done after');
  });

  test('the Debian package works on Debian 11', async () => {
    const root = await debianRoot('bullseye');
    await cp(released(`quorate_${version}_${target?.debian}.deb`), join(root, 'root/quorate.deb'));
    expect(await inRoot(root, `dpkg -i quorate.deb && ${HAS_COMPILED_CODE} && ${FIRST_STEPS}`)).toContain('done after');
    await inRoot(root, 'dpkg --remove quorate && test ! -e /usr/lib/quorate');
  });

  test('the RPM package works when it is unpacked on Debian 12', async () => {
    const root = await debianRoot('bookworm');
    const file = released(`quorate-${version}-1.${target?.machine}.rpm`);
    const rpm = (...words: string[]) =>
      execa('rpm', ['--root', root, '--dbpath', '/var/lib/rpm', '--nodeps', ...words]);
    await rpm('--install', file);
    expect(await inRoot(root, `${HAS_COMPILED_CODE} && ${FIRST_STEPS}`)).toContain('done after');
    await rpm('--erase', 'quorate');
    await inRoot(root, 'test ! -e /usr/lib/quorate');
  });

  test('the npm package works offline, on the Node version that it states', async () => {
    const place = join(folder, 'npm');
    const env = { npm_config_cache: join(folder, 'empty') };
    await execa('npm', ['install', '--global', '--offline', '--prefix', place, released(`quorate-${version}.tgz`)], {
      env,
    });
    const { stdout } = await execa(join(place, 'bin/quorate'), ['self-check']);
    expect(stdout).toContain(`✔ quorate ${version}`);
  });
});
