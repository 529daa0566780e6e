/**
 * Where `cmha` is looked for: the first path is from a site's public notes on BCM 7, the second relies on the PATH that BCM's own
 * environment modules give to root. It is not beside cmsh.
 */
export const CMHA_PATHS = ['/cm/local/apps/cluster-tools/bin/cmha', 'cmha'] as const;

/**
 * Which of two head nodes is the active one, by what `cmha status` prints on `own`. Undefined where it does not tell.
 *
 * The vendor's administrator manual shows for BCM 11, and public scripts of sites rely on: "Node Status: running in active master mode"
 * in the first line, and for each pair `head1* -> head2` with a star at the active one. That the first line has the word "passive" on
 * the other head node is known from one such script; the rest of that line there is an assumption, so only the word counts.
 */
export function activeHead(status: string, own: string, heads: readonly string[]): string | undefined {
  const starred = heads.find(name => status.split(/\s+/).includes(`${name}*`));
  if (starred !== undefined) return starred;
  const mode = /running in (active|passive)/i.exec(status)?.[1]?.toLowerCase();
  if (mode === undefined) return undefined;
  return mode === 'active' ? own : heads.find(name => name !== own);
}
