// Says whether the keys that a snapshot's Secrets need are at hand.
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { describeCluster } from '../../../platforms/describe.ts';
import { keysInConfig, readKeysOfApiServer } from '../../../platforms/kubernetes/encryption.ts';
import type { OpenSnapshot } from '../snapshots/snapshot-source.ts';

export interface SecretKeys {
  readonly missing_keys: string[];
  readonly encryption: string;
}

/** An off-site copy must have the keys itself, because it is meant for the day on which the API servers are gone. */
export async function checkSecretKeys({ host, files }: OpenSnapshot, needed: readonly string[]): Promise<SecretKeys> {
  if (needed.length === 0) return { missing_keys: [], encryption: '' };
  const encrypted = `its Secrets are encrypted at rest with ${needed.join(', ')}`;
  if (files) {
    const present = [...files.values()].flatMap(({ bytes }) => keysInConfig(bytes.toString()));
    const missing_keys = needed.filter(key => !present.includes(key));
    const verdict =
      missing_keys.length === 0
        ? 'which the copy names in its configuration'
        : `and the copy lacks ${missing_keys.join(', ')}. Without that key they are lost; later copies get the keys with the input kubernetes_files=true of schedule-snapshots`;
    return { missing_keys, encryption: `${encrypted}, ${verdict}` };
  }
  const site = await orNothing(() => describeCluster(host));
  const server = await readKeysOfApiServer(host, site?.api_hosts ?? [host.name]);
  const missing_keys = needed.filter(key => !server?.keys.includes(key));
  if (!server) return { missing_keys, encryption: `${encrypted}, and no API server was found that has such a key` };
  const verdict =
    missing_keys.length === 0
      ? `which the API server on ${server.host} has, but the snapshot does not`
      : `and the API server on ${server.host} lacks ${missing_keys.join(', ')}. Without that key they cannot be read after a restore`;
  return { missing_keys, encryption: `${encrypted}, ${verdict}` };
}
