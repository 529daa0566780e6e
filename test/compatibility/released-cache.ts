/** Returns an empty `Probe['clusterCache']` with only the fields that its published type requires. */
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
