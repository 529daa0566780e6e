// The schedule's script with the real age and rclone, and a folder as the remote; and quorate's reading of those copies.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { completeOptions, NO_OPTIONS } from '../../src/modules/etcd/snapshots/schedule-options.ts';
import { type Site, site } from '../support/cli.ts';
import { COPY_CASES } from '../support/copy-cases.ts';
import { SYSTEM_PATH } from '../support/system-path.ts';

const hasPrograms = ['/usr/bin/age', '/usr/bin/rclone'].every(existsSync) || process.env.CI === 'true';
const OWN = 'identity=aaaa\ncluster_id=11\nrevision=10\n';

describe.runIf(hasPrograms)('copies off the site', () => {
  let place: Site;
  let recipient: string;

  const shell = (lines: string, input?: Buffer) => {
    const { folder } = place;
    const cluster = { IDENTITY: 'aaaa', CLUSTER_ID: '11', REVISION: '50', SNAPSHOT: `${folder}/source` };
    const env = { ...cluster, HOME: folder, PATH: `${folder}/bin:${SYSTEM_PATH}` };
    return execa('sh', ['-ec', lines], { cwd: folder, env, extendEnv: false, reject: false, input: input ?? '' });
  };
  const sh = async (lines: string, input?: Buffer): Promise<string> => {
    const { exitCode, stdout, stderr } = await shell(lines, input);
    expect(exitCode, stderr).toBe(0);
    return stdout;
  };
  const daysIn = async (folder: string) =>
    (await sh(`ls ${folder}`)).match(/(?<=-)2020\d{6}(?=0000(-\w+\.tar\.gz\.age)?$)/gm) ?? [];

  async function runScript(options: Readonly<Record<string, string>> = {}, variables = '') {
    const all = {
      keep_days: '0',
      remote: 'offsite:etcd',
      recipient,
      remote_keep: '0',
      kubernetes_files: 'false',
      ...options,
    };
    await place.write(
      'script.options',
      Object.entries(all)
        .map(([name, value]) => `${name}=${value}\n`)
        .join(''),
    );
    return await shell(`${variables} sh "$PWD/script" etcd "$PWD/snapshots" 1`);
  }

  /** Runs a command in a terminal, answers each question for a passphrase, and returns what was printed. */
  async function atTerminal(command: string): Promise<string> {
    const words = ['--quiet', '--return', '--command', command, '/dev/null'];
    const running = execa('script', words, { cwd: place.folder, env: { HOME: place.folder } });
    running.stdout.on('data', (text: Buffer) => {
      if (/(Enter|Confirm) passphrase/.test(text.toString())) running.stdin.write('practice\n');
    });
    return (await running).stdout;
  }

  async function leave(hour: string, history = OWN): Promise<void> {
    const name = `etcd-etcd-${hour}0000`;
    for (const file of [`snapshots/${name}`, `remote/etcd/${name}-old.tar.gz.age`]) await place.write(file, 'old');
    await place.write(`snapshots/${name}.history`, history);
    await place.write(`remote/etcd/${name}-old.history`, `name=${name}-old.tar.gz.age\n${history}`);
  }

  beforeEach(async () => {
    place = await site({ 'script.env': 'etcdctl=etcdctl\n' });
    await place.write('.config/rclone/rclone.conf', `[offsite]\ntype = alias\nremote = ${place.folder}/remote\n`);
    const files = resolve('playbooks/files');
    await sh(
      `mkdir bin snapshots remote; cat > source; cp ${files}/etcd-snapshot script; cp ${files}/etcd-offsite.sh script.offsite
      ln -s ${resolve('test/playbooks/schedule-script/etcdctl.sh')} bin/etcdctl; age-keygen -o key`,
      gunzipSync(await readFile('test/etcd/model/tree.db.gz')),
    );
    recipient = await sh('age-keygen -y key');
  });
  afterEach(() => place.remove());

  test('a copy is compressed and encrypted, and comes back by hand and through quorate', async () => {
    expect(await runScript()).toMatchObject({ exitCode: 0, stderr: '' });
    expect(await sh('grep -rl team-0 remote || test $? = 1; find remote -size +50k')).toBe('');
    await sh('age --decrypt --identity key remote/etcd/*.age | tar -xz; cmp snapshot source');
    const [copy] = JSON.parse((await place.quorate('snapshots', '--remote', 'offsite:etcd', '--json')).stdout);
    expect(copy).toMatchObject({ cluster: 'etcd', revision: 50, identity: 'aaaa', hasKubernetesFiles: false });
    const inspect = (...words: string[]) => place.quorate('inspect', ...words, '--scratch-dir', 'snapshots');
    for (const source of ['offsite:etcd', copy.path, await sh('ls remote/etcd/*.age')])
      expect((await inspect(source, '--offsite-key', 'key')).said).toContain('447 keys');
    await sh('age-keygen -o other');
    expect((await inspect(copy.path, '--offsite-key', 'other')).stderr).toMatch(/no identity matched/);
    expect((await inspect(copy.path)).stderr).toMatch(/no key is given/);
    expect((await inspect('offsite:etcd')).stderr).toMatch(/no key is given/);
    await sh('truncate --size=-20 remote/etcd/*.age');
    expect(await inspect(copy.path, '--offsite-key', 'key')).toMatchObject({ exitCode: 4, stdout: '' });
    expect(await sh('ls snapshots')).not.toContain('quorate');
  });

  test.each([
    ['a path that leaves its folder', '--absolute-names --transform s,^other,files/../../escaped, other', /escaped/],
    ['a link as its snapshot', '--transform s,^link,snapshot, link', /contains no snapshot/],
  ])('a forged copy with %s is refused', async (name, members, why) => {
    const snapshot = name.includes('link') ? '' : '--transform s,^source,snapshot, source';
    await sh(
      `touch other; ln -s source link; tar -cz ${snapshot} ${members} | age -r ${recipient} > forged.tar.gz.age`,
    );
    const words = ['forged.tar.gz.age', '--offsite-key', 'key', '--scratch-dir', 'snapshots'];
    expect(await place.quorate('inspect', ...words)).toMatchObject({ exitCode: 4, stderr: expect.stringMatching(why) });
    expect(await sh('find . -name escaped')).toBe('');
  });

  test.each(COPY_CASES)(
    'if $name, the script prunes the earlier copy only if the later one continues it',
    async ({ earlier, later, relation }) => {
      const [identity, clusterId, revision] = earlier;
      await leave('2020010100', `identity=${identity}\ncluster_id=${clusterId}\nrevision=${revision}\nhistory=first\n`);
      const variables = `IDENTITY=${later[0]} CLUSTER_ID=${later[1]} REVISION=${later[2]}`;
      expect((await runScript({ remote_keep: '1' }, variables)).exitCode).toBe(0);
      const kept = relation === 'continues' ? [] : ['2020010100'];
      expect([await daysIn('snapshots'), await daysIn('remote/etcd')]).toEqual([kept, kept]);
    },
  );

  test('a side file that cannot be read blocks no other copy, and a named copy needs no other side file', async () => {
    await runScript();
    const [copy] = JSON.parse((await place.quorate('snapshots', '--remote', 'offsite:etcd', '--json')).stdout);
    await leave('2999010100', `revision=60\n${'#'.repeat(5000)}`);
    const inspect = (source: string) =>
      place.quorate('inspect', source, '--offsite-key', 'key', '--scratch-dir', 'snapshots');
    expect(await inspect('offsite:etcd')).toMatchObject({
      exitCode: 0,
      stderr: expect.stringMatching(/2999.*passed over/),
    });
    await place.write('bin/rclone', '#!/bin/sh\necho "$*" >> "$HOME/calls"\nexec /usr/bin/rclone "$@"\n');
    await sh('chmod +x bin/rclone');
    expect((await inspect(copy.path)).exitCode).toBe(0);
    expect(await sh('cat calls')).not.toContain('*');
  });

  test('an ssh key can be the recipient of the encryption', async () => {
    await sh('ssh-keygen -q -t ed25519 -N "" -C backup@example.com -f ssh-key');
    const options = completeOptions({ remote: 'offsite:etcd', recipient: await sh('cat ssh-key.pub') }, NO_OPTIONS);
    expect((await runScript(options)).exitCode).toBe(0);
    const words = ['offsite:etcd', '--offsite-key', 'ssh-key', '--scratch-dir', 'snapshots'];
    expect((await place.quorate('inspect', ...words)).said).toContain('447 keys');
  });

  test('a key with a passphrase is asked for at a terminal, and otherwise named as the cause', async () => {
    await runScript();
    await atTerminal('age --passphrase --output key.age key');
    const words = ['inspect', 'offsite:etcd', '--offsite-key', 'key.age', '--scratch-dir', 'snapshots'];
    expect((await place.quorate(...words)).stderr).toMatch(/key.age is protected by a passphrase.*\n.*age --decrypt/);
    expect(await atTerminal(`${resolve('bin/quorate')} ${words.join(' ')}`)).toContain('447 keys');
  });

  test('no copy is deleted unless that was asked for', async () => {
    await leave('2020010100');
    expect((await runScript()).exitCode).toBe(0);
    expect([await daysIn('snapshots'), await daysIn('remote/etcd')]).toEqual([[], ['2020010100']]);
  });

  test('the last snapshot of each day is kept beside the newest ones, locally and on the remote', async () => {
    for (const hour of ['2020010106', '2020010206', '2020010212', '2020010506', '2020010512']) await leave(hour);
    expect((await runScript({ keep_days: '3', remote_keep: '1' })).exitCode).toBe(0);
    for (const folder of ['snapshots', 'remote/etcd'])
      expect(await daysIn(folder)).toEqual(['2020010212', '2020010512']);
    expect(await sh('ls remote/etcd | wc -l')).toBe('6');
  });

  test("only copies whose side files show that they are this cluster's are deleted", async () => {
    await leave('2020010100');
    await leave('2020010200', OWN.replace('aaaa', 'bbbb'));
    await leave('2020010300', OWN.replace('11', '12'));
    await leave('2020010400', OWN.replace('=10', '=51'));
    await leave('2020010500', `${OWN.replace('aaaa', '')}history=before-an-empty-start\n`);
    await sh('rm snapshots/*20200105*');
    await place.write('remote/etcd/etcd-etcd-20200106000000-old.tar.gz.age', 'no side file');
    expect((await runScript({ remote_keep: '1' })).exitCode).toBe(0);
    expect(await daysIn('remote/etcd')).toEqual(['2020010200', '2020010300', '2020010400', '2020010500', '2020010600']);
  });

  test('after the clock was set back, both the new copy and the one with the latest name stay', async () => {
    await leave('2999010100');
    expect((await runScript({ remote_keep: '1' })).exitCode).toBe(0);
    expect(await sh('ls remote/etcd/*.age | wc -l')).toBe('2');
  });

  test.each([
    ['the remote is unknown', { remote: 'nowhere:etcd' }, /didn't find section/],
    ['age rejects the recipient', { recipient: `age1${'q'.repeat(58)}` }, /age: /],
    ['the host has no files of Kubernetes', { kubernetes_files: 'true' }, /has no API server/],
  ])('if %s, nothing is pruned, no copy is left, and the reason is recorded', async (_, options, why) => {
    await leave('2020010100');
    expect((await runScript({ remote_keep: '1', ...options })).exitCode).toBe(1);
    expect(await sh('cat snapshots/*.failed')).toMatch(why);
    expect([await daysIn('snapshots'), await sh('ls remote/etcd | wc -l')]).toEqual([['2020010100'], '2']);
  });
});
