// Finds a host on which a scratch API server can run, and the options with which it reads the cluster's objects.
import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import type { Host } from '../../core/host.ts';
import { describeFailure, otherHost } from '../../etcd/client/client.ts';
import { KUBERNETES_PREFIX } from '../../etcd/model/contents/key-names.ts';
import { namedScript } from '../../host/scripts/named-script.ts';
import { describeCluster } from '../../platforms/describe.ts';
import { readApiServer } from '../../platforms/kubernetes/api-server.ts';
import { findApiServerProgram, findEncryptionConfig } from '../../platforms/kubernetes/api-server-files.ts';

export interface ScratchApiServer {
  readonly host: Host;
  readonly program: string;
  readonly options: readonly string[];
  /** The beginning of the keys of its objects. */
  readonly keyPrefix: string;
}

/** The options of the real API server that decide which objects exist and where they are stored. */
const SHARED_OPTIONS = [
  'etcd-prefix',
  'feature-gates',
  'runtime-config',
  'service-cluster-ip-range',
  'emulated-version',
];

/** Prints what the host lacks. */
const CHECK_EXPORT_HOST = namedScript(
  'check-export-host',
  `for program in unshare ip kubectl openssl; do command -v "$program" > /dev/null || echo "$program"; done
unshare --net true 2> /dev/null || echo 'the right to create a network namespace'`,
);

/**
 * Returns the first suitable host: `node`, or else one with an API server. `encryptionConfig` replaces the API server's
 * own file. Throws Failure `task-failed` with the reason for each host.
 */
export async function findScratchApiServer(
  from: Host,
  node: string,
  encryptionConfig: string,
): Promise<ScratchApiServer> {
  const hosts = node === '' ? (await describeCluster(from)).api_hosts : [node];
  const reasons: string[] = [];
  for (const name of hosts) {
    const found = await tryHost(otherHost(from, name), encryptionConfig).catch(describeFailure);
    if (typeof found !== 'string') return found;
    reasons.push(`${name}: ${found}`);
  }
  throw new Failure(
    'task-failed',
    `no host can run a scratch API server: ${reasons.join('; ') || 'none was found with an API server'}`,
    {
      note: 'name a host with kube-apiserver, kubectl and the programs of etcd: -e node=HOST',
      choices: [{ purpose: 'For keys that are not those of Kubernetes', command: { playbook: 'restore-keys' } }],
    },
  );
}

async function tryHost(host: Host, encryptionConfig: string): Promise<ScratchApiServer | string> {
  const server = await readApiServer(host);
  if (!server) return 'it has no API server';
  const program = await findApiServerProgram(host, server);
  if (program === undefined) return 'its API server does not run, and its program was not found';
  const lacking = (await host.run(['sh', '-c', CHECK_EXPORT_HOST])).stdout.trim();
  if (lacking !== '') return `it lacks ${lacking.replaceAll('\n', ', ')}`;
  const keys = encryptionConfig || (await findEncryptionConfig(host, server));
  const options = [...server.options].filter(([name]) => SHARED_OPTIONS.includes(name));
  if (keys) options.push(['encryption-provider-config', keys]);
  const keyPrefix = posix.join('/', server.options.get('etcd-prefix') ?? KUBERNETES_PREFIX, '/');
  return { host, program, keyPrefix, options: options.map(([name, value]) => `--${name}=${value}`) };
}
