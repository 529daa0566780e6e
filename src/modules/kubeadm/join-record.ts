// The record of a join that quorate has begun on a node. It is written only on a node that had nothing, so it alone permits a reset.
// Its lines are `format=1`, `secret=NAME` for each token to revoke, and `joined` once the member has its vote.
import type { Host, Probe } from '../../core/host.ts';
import { readText } from '../../host/read-file.ts';
import { runChecked } from '../run-checked.ts';

export const JOIN_RECORD = '/etc/kubernetes/quorate-join';

export interface JoinRecord {
  readonly secrets: readonly string[];
  readonly hasJoined: boolean;
}

export async function readJoinRecord(probe: Probe): Promise<JoinRecord | undefined> {
  const lines = (await readText(probe, JOIN_RECORD))?.split('\n');
  if (!lines) return undefined;
  return { secrets: lines.flatMap(line => /^secret=(.+)/.exec(line)?.[1] ?? []), hasJoined: lines.includes('joined') };
}

export async function writeJoinRecord(host: Host, { secrets, hasJoined }: JoinRecord): Promise<void> {
  const lines = ['format=1', ...secrets.map(name => `secret=${name}`), ...(hasJoined ? ['joined'] : [])];
  await runChecked(host, ['mkdir', '-p', '/etc/kubernetes']);
  await host.writeFile(JOIN_RECORD, new TextEncoder().encode(`${lines.join('\n')}\n`), 0o600);
}
