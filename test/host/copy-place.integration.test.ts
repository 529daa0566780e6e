// Runs the script that inspects the storage for a member's copy, with real programs.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, test } from 'vitest';
import { parseFields } from '../../src/etcd/client/survey/member-data.ts';
import { INSPECT_COPY_PLACE, SHARED_STORAGE } from '../../src/host/scripts/snapshots.ts';

const folder = mkdtempSync(join(tmpdir(), 'copy-place-'));
writeFileSync(join(folder, 'db'), 'data');
afterAll(() => rmSync(folder, { recursive: true }));

async function inspect(directory: string) {
  const words = [directory, '/cm/shared/etcd-backups', '1000', folder];
  const { stdout, stderr } = await execa('sh', ['-xc', INSPECT_COPY_PLACE, 'sh', ...words]);
  return { fields: parseFields(stdout), trace: stderr };
}

test('a local folder that does not exist yet is inspected without an access to the shared storage, which may hang', async () => {
  const { fields, trace } = await inspect(join(folder, 'new copies', 'node003'));
  expect([...fields.keys()]).toEqual(['type']);
  expect(trace).toMatch(/^\++ stat /m);
  expect(trace).not.toMatch(/^\++ (stat|mountpoint|df|\[) .*\/cm\/shared/m);
});

test('a folder of the shared storage is reported as unmounted on a host that lacks it', async () => {
  expect((await inspect('/cm/shared/etcd-backups/node003')).fields.get('unmounted')).toBe('/cm/shared');
});

describe.skipIf(process.getuid?.() !== 0)('as root, with the shared storage mounted', () => {
  const shared = join(folder, 'shared');
  const mounts = [shared, `${shared}/scratch`].map(path => `mkdir -p ${path} && mount -t tmpfs none ${path} || exit 2`);
  const script = [...mounts, INSPECT_COPY_PLACE.replaceAll(SHARED_STORAGE, shared)].join('\n');

  test.each([
    ['a folder on it counts as shared', 'copies', 'yes'],
    ['a local disk that is mounted below it does not', 'scratch/copies', undefined],
  ])('%s', async (_, path, isShared) => {
    const words = [join(shared, path), shared, '1000', join(folder, 'db')];
    const { stdout } = await execa('unshare', ['--mount', 'sh', '-c', script, 'sh', ...words]);
    expect(parseFields(stdout).get('shared')).toBe(isShared);
  });
});

describe.skipIf(process.getuid?.() !== 0)('as root, on network storage, whose server may run an etcd', () => {
  const [storage, logs] = [join(folder, 'nfs'), join(folder, 'logs')];

  test.each([
    ['a member with a small database and 120 MiB of logs fits into 300 MiB', 1, false],
    ['a member whose database has 60 of these 120 MiB does not, because that etcd needs room too', 60, true],
  ])('%s', async (_, databaseMb, isLacking) => {
    const setup = [
      `mkdir -p ${storage} ${logs} && mount -t tmpfs -o size=300m server:/backups ${storage} || exit 2`,
      `mount -t tmpfs none ${logs} && fallocate -l 120M ${logs}/0.wal || exit 2`,
    ];
    const words = [storage, `${SHARED_STORAGE}/etcd-backups`, String(databaseMb * 2 ** 20), logs];
    const script = [...setup, INSPECT_COPY_PLACE].join('\n');
    const { stdout } = await execa('unshare', ['--mount', 'sh', '-c', script, 'sh', ...words]);
    expect(parseFields(stdout).has('lack')).toBe(isLacking);
  });
});

describe.skipIf(process.getuid?.() !== 0)('as root, with an entry of fstab that is not mounted', () => {
  const [point, fstab] = [join(folder, 'my mnt'), join(folder, 'fstab')];
  writeFileSync(fstab, `/dev/vdb ${point.replace(' ', '\\040')} auto defaults,nofail 0 2\n`);

  async function inspectAfter(setup: string) {
    const script = [setup, INSPECT_COPY_PLACE.replaceAll('/etc/fstab', fstab)].join('\n');
    const words = [`${point}/nas/etcd`, `${SHARED_STORAGE}/etcd-backups`, '1000', join(folder, 'db')];
    return parseFields((await execa('unshare', ['--mount', 'sh', '-c', script, 'sh', ...words])).stdout);
  }

  test('a folder below it is reported', async () => {
    expect((await inspectAfter('')).get('unmounted')).toBe(point);
  });

  test('storage that is mounted below it is accepted, even if its export has a space', async () => {
    const nas = `'${point}/nas'`;
    const fields = await inspectAfter(
      `mkdir -p ${nas} && mount -t tmpfs -o size=2g 'nas:/etcd copies' ${nas} || exit 2`,
    );
    expect([...fields.keys()]).toEqual(['type']);
  });
});
