/**
 * The ID that etcd gives an initial member of a cluster: the first half of a hash of its peer URL and the cluster's token. Members that
 * are added later have others.
 */
export function initialMemberId(peerUrl: string, token: string): bigint {
  // An import at the top would cost every command 4 ms.
  const hash = process.getBuiltinModule('node:crypto').createHash('sha1');
  return hash
    .update(peerUrl + token)
    .digest()
    .readBigUInt64BE(0);
}
