// etcdctl for custom modules. It reaches the run's cluster as the built-in modules do.
import { Failure } from '../../core/failure.ts';
import type { Host, Out, Probe, RunOptions } from '../../core/host.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { etcdctlArgv, lastLine, otherHost } from '../../etcd/client/client.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import type { TestedProbe } from '../../etcd/client/tested-probe.ts';
import { readCommand, WITHOUT_PROXY } from '../../host/read-command.ts';

export interface EtcdctlOptions {
  /** The standard input, such as a value that must not appear on a command line. */
  readonly input?: string;
  /** The timeout in seconds. The default is 10. */
  readonly timeoutS?: number;
}

/** A command of etcdctl, and the host that runs it. */
interface Invocation {
  readonly on: string;
  readonly argv: readonly string[];
  readonly run: RunOptions;
}

/**
 * Runs a command of etcdctl that only reads, such as `['get', KEY]`, and returns its output. Throws for a command that
 * may write, and Failure `command-failed` if etcdctl fails.
 */
export async function readEtcd(probe: Probe, words: readonly string[], options: EtcdctlOptions = {}): Promise<string> {
  const { on, argv, run } = await prepare(probe, words, options);
  return outputOf(on, words, await otherHost(probe, on).read(readCommand(argv, run)));
}

/** Runs any command of etcdctl, and returns its output. The module's `risks` must declare a change of members. */
export async function writeEtcd(host: Host, words: readonly string[], options: EtcdctlOptions = {}): Promise<string> {
  const { on, argv, run } = await prepare(host, words, options);
  return outputOf(on, words, await otherHost(host, on).run(argv, run));
}

async function prepare(
  probe: TestedProbe,
  words: readonly string[],
  { timeoutS = 10, ...rest }: EtcdctlOptions,
): Promise<Invocation> {
  if (probe.hasPlainEtcdctl) return { on: probe.name, argv: ['etcdctl', ...words], run: rest };
  const { client, cluster } = await readCluster(probe.unmarked ?? probe, accessOf(probe));
  // A learner refuses most commands.
  const voter = cluster.members.find(({ role, health }) => role === 'voter' && health === 'healthy');
  const argv = etcdctlArgv(client, words, { endpoints: voter?.clientUrls.slice(0, 1) ?? client.endpoints, timeoutS });
  const run: RunOptions = {
    ...rest,
    timeoutMs: (timeoutS + 10) * 1000,
    environment: { ...WITHOUT_PROXY, ...client.login },
  };
  return { on: client.probe.name, argv, run };
}

function outputOf(host: string, [command]: readonly string[], { code, stdout, stderr }: Out): string {
  if (code === 0) return stdout;
  throw new Failure('command-failed', `etcdctl ${command} on ${host}: ${lastLine(stderr)}`);
}
