// Starts and stops static pods on a control-plane node whose API server uses only the node's own member of etcd.
import { parseDocument, Scalar } from 'yaml';
import { Failure } from '../../core/failure.ts';
import type { Host } from '../../core/host.ts';
import type { Change } from '../../core/module.ts';
import { MANIFEST_STYLE } from './manifest.ts';

const START_ANNOTATION = 'quorate/started-at';

/** The line that the plan and the report show for the only edit that a start makes in a manifest. */
export const startMarkIn = (path: string): Change => ({
  what: `${path}: annotation ${START_ANNOTATION}`,
  after: 'the time of this start',
});

/**
 * Writes a manifest to `stopped`, outside of the kubelet's folder, with the time of this start.
 *
 * After a crash loop, the kubelet waits up to five minutes before it starts a pod again, and it remembers that for as long as the
 * manifest is the same. The annotation makes it a new pod.
 */
export async function writeMarkedManifest(host: Host, stopped: string, text: string): Promise<void> {
  const document = parseDocument(text);
  if (document.errors.length > 0)
    throw new Failure('task-failed', `${stopped} on ${host.name} is not valid YAML: ${document.errors[0]?.message}`);
  // An annotation must be a string, and without quotes YAML 1.1 would read a time.
  const time = Object.assign(new Scalar(new Date(host.clock.now()).toISOString()), { type: Scalar.QUOTE_DOUBLE });
  document.setIn(['metadata', 'annotations', START_ANNOTATION], time);
  await host.writeFile(stopped, new TextEncoder().encode(document.toString(MANIFEST_STYLE)), 0o600);
}
