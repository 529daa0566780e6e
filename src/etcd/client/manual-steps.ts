import type { ClusterAccess } from '../../core/guard.ts';
import { loadModuleCommand, shellCommand } from '../../core/manual-steps.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { type Client, tlsFlags } from './client.ts';

/** Formats `etcdctl` with its endpoint and TLS flags for a shell. With an environment module, no flags are needed. */
export function etcdctlWord(access: ClusterAccess): string {
  const { endpoints, etcdctl = 'etcdctl' } = access;
  return shellCommand([etcdctl, ...(endpoints ? [`--endpoints=${endpoints.join(',')}`] : []), ...tlsFlags(access)]);
}

/** Formats an etcdctl command for a user to type, with `module load` first if needed. */
export const etcdctlLine = (access: ClusterAccess, words: string): string =>
  withModule(access, `${etcdctlWord(access)} ${words}`);

/** Prefixes a command line with `module load` if the cluster is reached through an environment module. */
export function withModule({ module }: ClusterAccess, line: string): string {
  return module === undefined ? line : `${loadModuleCommand(module)}; ${line}`;
}

/**
 * Formats an etcdctl command as one ssh command line that works from any machine. Every part is quoted if necessary.
 */
export function etcdctlOverSsh(client: Client, access: ClusterAccess, words: string): string {
  const {
    probe: { name: host },
    endpoints,
    etcdctl,
    tls,
  } = client;
  const line = etcdctlLine(
    access.group === undefined && !client.isWithoutModule ? access : { endpoints, etcdctl, ...withoutUndefined(tls) },
    words,
  );
  // Prefer two levels of quotes, which are easier to read than the escapes that arbitrary strings need.
  const isPlain = !/['"$`\\!]/.test(line);
  return isPlain
    ? `ssh ${shellCommand([host])} "bash -lc '${line}'"`
    : shellCommand(['ssh', host, shellCommand(['bash', '-lc', line])]);
}
