// The programs, the storage and the encryption at rest for the tests of off-site copies on a practice cluster.
import { randomBytes } from 'node:crypto';
import { copyFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { parseDocument } from 'yaml';
import { condaPrefix } from '../../scripts/conda.ts';
import { MANIFEST } from '../../src/host/scripts/find-api-server.ts';
import { hostOf, mustReadRecord } from '../../src/lab/record.ts';
import { untilApiServerIsReady } from './kubeadm-lab.ts';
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
  await install(lab, ['headnode'], [`${condaPrefix('seaweedfs')}/bin/weed`]);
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

/** Turns on encryption at rest by editing the manifest by hand, as the manual of Kubernetes does. The container sees the file at another path. */
export async function encryptAtRest(lab: TestLab, node: string): Promise<void> {
  const keys = [{ name: 'first', secret: randomBytes(32).toString('base64') }];
  const resources = [{ resources: ['secrets'], providers: [{ aescbc: { keys } }, { identity: {} }] }];
  const config = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources };
  await lab.must(node, ['sh', '-c', 'umask 077; mkdir /srv/keys; cat > /srv/keys/at-rest'], JSON.stringify(config));
  const pod = parseDocument(await lab.must(node, ['cat', MANIFEST]));
  pod.addIn(['spec', 'containers', 0, 'command'], '--encryption-provider-config=/keys/at-rest');
  pod.addIn(['spec', 'containers', 0, 'volumeMounts'], { name: 'keys', mountPath: '/keys' });
  pod.addIn(['spec', 'volumes'], { name: 'keys', hostPath: { path: '/srv/keys' } });
  await lab.must(node, ['sh', '-c', `cat > /root/edited; mv /root/edited ${MANIFEST}`], pod.toString());
  const runs = ['pgrep', '-f', '^kube-apiserver .*encryption-provider'];
  await until('the API server restarts', async () => (await lab.exec(node, runs)).exitCode === 0, 180_000);
  await untilApiServerIsReady(lab, node);
}
