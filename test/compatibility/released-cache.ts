/** Returns an empty `Probe['clusterCache']` as a program for 0.7.0 or 0.8.0 writes it. */
export function releasedCache() {
  return {
    members: new Map(),
    rivalHosts: new Map(),
    memberHosts: new Map(),
    memory: undefined,
    unresponsive: new Set<string>(),
    lastClient: new Map(),
    clusterIds: new Map(),
    addresses: new Map(),
    changedAtMs: new Map(),
    writeCounts: new Map(),
  };
}
