// The programs and the storage for off-site copies on a practice cluster.
import { copyFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { S3_SERVER } from '../../scripts/s3-server.ts';
import { hostOf, mustReadRecord } from '../../src/lab/record.ts';
import type { TestLab } from './lab.ts';
import { until } from './runs.ts';

async function install(lab: TestLab, hosts: readonly string[], programs: readonly string[]): Promise<void> {
  for (const program of programs) await copyFile(program, join(lab.paths.shared, basename(program)));
  const shared = programs.map(program => `/cm/shared/${basename(program)}`);
  for (const host of hosts) await lab.must(host, ['cp', ...shared, '/usr/local/bin']);
}

export const installAgeAndRclone = (lab: TestLab, hosts: readonly string[]): Promise<void> =>
  install(lab, hosts, ['/usr/bin/age', '/usr/bin/age-keygen', '/usr/bin/rclone']);

/** Gives the head node a remote `offsite` that is a folder, which all hosts see. */
export async function useFolderAsRemote(lab: TestLab): Promise<void> {
  await lab.must('headnode', ['rclone', 'config', 'create', 'offsite', 'alias', 'remote=/cm/shared/offsite']);
}

const CREDENTIALS = { accessKey: 'practice', secretKey: 'practice-secret' };

/** Starts an S3 server on the head node, and gives the head node a remote `offsite` there. */
export async function useS3AsRemote(lab: TestLab): Promise<void> {
  await install(lab, ['headnode'], [S3_SERVER]);
  const { ip } = hostOf(await mustReadRecord(lab.paths, lab.name), 'headnode');
  const identities = [{ name: 'schedule', credentials: [CREDENTIALS], actions: ['Admin', 'Read', 'Write', 'List'] }];
  await lab.must('headnode', ['sh', '-c', 'mkdir -p /srv/s3; cat > /srv/s3.json'], JSON.stringify({ identities }));
  const storage = ['-dir=/srv/s3', '-master.volumeSizeLimitMB=64', '-volume.max=50', '-master.telemetry=false'];
  const server = ['/usr/local/bin/weed', 'server', `-ip=${ip}`, ...storage, '-s3', '-s3.config=/srv/s3.json'];
  await lab.must('headnode', ['systemd-run', '--unit=s3', ...server]);
  const login = [`access_key_id=${CREDENTIALS.accessKey}`, `secret_access_key=${CREDENTIALS.secretKey}`];
  const remote = ['offsite', 's3', 'provider=SeaweedFS', `endpoint=http://${ip}:8333`, ...login];
  await lab.must('headnode', ['rclone', 'config', 'create', ...remote]);
  const makeBucket = ['rclone', 'mkdir', '--retries=1', '--low-level-retries=1', 'offsite:etcd'];
  await until('the S3 server works', async () => (await lab.exec('headnode', makeBucket)).exitCode === 0, 180_000);
}
