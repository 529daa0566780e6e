// Compares the keys with which Secrets are encrypted at rest with those that are at hand, by provider and name.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readText } from '../../host/read-file.ts';
import { readApiServer } from './api-server.ts';
import { findEncryptionConfig } from './api-server-files.ts';
import { fieldOf, listAt, parseValidYaml } from './manifest.ts';

/** Converts the beginning of a stored value, such as `k8s:enc:aescbc:v1:key1:`, to `aescbc key1`. */
export function keyInPrefix(prefix: string): string | undefined {
  const [, provider, name] = /^k8s:enc:(\w+):v\d+:([^:]+):$/.exec(prefix) ?? [];
  return provider && `${provider} ${name}`;
}

/** Lists the keys of an `EncryptionConfiguration` in the same form. Any other text has none. */
export function keysInConfig(text: string): readonly string[] {
  if (!text.includes('EncryptionConfig')) return [];
  const resources = listAt(parseValidYaml(text), 'resources');
  const providers = resources.flatMap(one => listAt(one, 'providers')).flatMap(one => Object.entries(one ?? {}));
  return providers.flatMap(([provider, settings]) =>
    (provider === 'kms' ? [settings] : listAt(settings, 'keys')).map(key => `${provider} ${fieldOf(key, 'name')}`),
  );
}

/** Reads the keys of the first API server that can be read on these hosts. */
export async function readKeysOfApiServer(
  probe: Probe,
  hosts: readonly string[],
): Promise<{ readonly host: string; readonly keys: readonly string[] } | undefined> {
  for (const name of hosts) {
    const keys = await orNothing(async () => {
      const host = otherHost(probe, name);
      const server = await readApiServer(host);
      if (!server) return undefined;
      const path = await findEncryptionConfig(host, server);
      return keysInConfig((path && (await readText(host, path))) ?? '');
    });
    if (keys) return { host: name, keys };
  }
  return undefined;
}
