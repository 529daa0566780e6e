// The file that records a join that quorate has started on a node. It is written only on a previously empty node, so
// quorate resets a node only if this file exists. Its lines are `format=2`, `secret=NAME` for each token to revoke,
// `displaced=JSON` for an upload of certificates to put back, `uploading` during quorate's own upload, and `joined`
// once the member is a voter. Format 1 had neither `displaced` nor `uploading`.
import type { Host, Probe } from '../../core/host.ts';
import { readText } from '../../host/read-file.ts';
import type { CreatedSecrets } from '../../platforms/kubeadm/join/secrets.ts';
import { runChecked } from '../common/run-checked.ts';

export const JOIN_RECORD = '/etc/kubernetes/quorate-join';

export interface JoinRecord {
  readonly secrets: CreatedSecrets;
  readonly hasJoined: boolean;
}

export async function readJoinRecord(probe: Probe): Promise<JoinRecord | undefined> {
  const lines = (await readText(probe, JOIN_RECORD))?.split('\n');
  if (!lines) return undefined;
  const valuesOf = (name: string): string[] =>
    lines.filter(line => line.startsWith(`${name}=`)).map(line => line.slice(name.length + 1));
  const [displaced] = valuesOf('displaced');
  return {
    secrets: { tokens: valuesOf('secret'), displaced, isUploading: lines.includes('uploading') },
    hasJoined: lines.includes('joined'),
  };
}

export async function writeJoinRecord(host: Host, { secrets, hasJoined }: JoinRecord): Promise<void> {
  const lines = ['format=2', ...secrets.tokens.map(name => `secret=${name}`)];
  if (secrets.displaced !== undefined) lines.push(`displaced=${secrets.displaced}`);
  if (secrets.isUploading) lines.push('uploading');
  if (hasJoined) lines.push('joined');
  await runChecked(host, ['mkdir', '-p', '/etc/kubernetes']);
  await host.writeFile(JOIN_RECORD, new TextEncoder().encode(`${lines.join('\n')}\n`), 0o600);
}
