// Drives a practice cluster as a user does: with `quorate lab`, and with commands on its hosts.
import { clientUrlOf, tlsOptions } from '../../lab/client.ts';
import { runIn } from '../../lab/hosts.ts';
import type { CommandResult, Machine } from '../../lab/machine.ts';
import { type LabPaths, labPaths } from '../../lab/paths.ts';
import { LabProblem } from '../../lab/problem.ts';
import { hostOf, type LabRecord, mustReadRecord } from '../../lab/record.ts';

export interface LabDriver {
  readonly name: string;
  /** The folders of the lab on this machine. */
  readonly paths: LabPaths;
  /** Runs `quorate lab VERB --name NAME WORDS…`. */
  lab(verb: string, ...words: string[]): Promise<CommandResult>;
  /** Runs a command on a host as root, like `quorate lab exec`. */
  exec(host: string, argv: readonly string[], input?: string): Promise<CommandResult>;
  /** Like `exec`, but throws if the command fails. Returns its output. */
  must(host: string, argv: readonly string[], input?: string): Promise<string>;
  /** Runs etcdctl on a node of BCM, with the environment module, and returns its output. */
  etcdctl(host: string, words: string): Promise<string>;
  pause(seconds: number): Promise<void>;
  /** Adjusts the arguments of `quorate run`, for example to shorten the health checks in tests. */
  runWords(words: readonly string[]): readonly string[];
}

/**
 * Returns a command that runs a script with etcdctl on the PATH. It skips root's own profile, which some sites
 * customize.
 */
export const withEtcdctl = (script: string): string[] => [
  'bash',
  '-c',
  `. /etc/profile && module load etcd && ${script}`,
];
export const etcdctlArgv = (words: string): string[] => withEtcdctl(`etcdctl ${words}`);

/** Returns the command that runs etcdctl against the member on `node`, for a host without an environment module. */
export function etcdctlArgvFor(record: LabRecord, node: string, words: string, program = 'etcdctl'): string[] {
  const host = hostOf(record, node);
  const access = `--endpoints=${clientUrlOf(record, host)} ${tlsOptions(record, host).join(' ')}`;
  return ['bash', '-c', `${program} ${access} ${words}`];
}

/** Creates the driver for a lab. `labCommand` runs `quorate lab` with the given arguments. */
export function labDriver(
  machine: Machine,
  name: string,
  labCommand: (words: readonly string[]) => Promise<CommandResult>,
): LabDriver {
  const paths = labPaths(machine.stateDir, name);
  const exec: LabDriver['exec'] = async (hostName, argv, input) => {
    try {
      const record = await mustReadRecord(paths, name);
      const limit = { timeoutMs: 600_000 };
      const options = input === undefined ? limit : { ...limit, input };
      return await runIn({ machine, paths, record }, hostOf(record, hostName), argv, options);
    } catch (error) {
      if (error instanceof LabProblem) return { exitCode: 4, stdout: '', stderr: error.message };
      throw error;
    }
  };
  const must: LabDriver['must'] = async (host, argv, input) => {
    const { exitCode, stdout, stderr } = await exec(host, argv, input);
    if (exitCode !== 0) throw new Error(`${argv.join(' ')} on ${host} ended with ${exitCode}: ${stderr}${stdout}`);
    return stdout;
  };
  return {
    name,
    paths,
    exec,
    must,
    lab: (verb, ...words) => labCommand([verb, '--name', name, ...words]),
    etcdctl: (host, words) => must(host, etcdctlArgv(words)),
    pause: seconds => machine.sleep(seconds * 1000),
    runWords: words => words,
  };
}

/** Throws if the command has failed. */
export function succeeded(finished: CommandResult): CommandResult {
  if (finished.exitCode !== 0) throw new Error(`ended with ${finished.exitCode}: ${finished.stderr}${finished.stdout}`);
  return finished;
}
