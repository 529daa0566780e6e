import { headNodes } from '../head-nodes.ts';
import { isOn, type Lab, mustRunIn, runIn } from '../hosts.ts';
import { isHeadNode } from '../names.ts';
import { type HostRecord, hasBcm, hostOf } from '../record.ts';
import { STATE_FILE } from '../standin/state.ts';

/** Waits until CMDaemon has provisioned the boot `$1`, or some node is in an install that may take long. */
const WAIT = `while systemctl is-active --quiet cmd && ! grep -q -e "$1" -e INSTALLING ${STATE_FILE}; do sleep 0.1; done`;
const LIMIT_S = 20;

/**
 * Waits until BCM has synchronized a node that was switched on. A real node has no ssh before that, so nothing that is
 * written to it can be deleted by the same boot. It gives up silently, because a fault may keep CMDaemon from the node.
 */
export async function waitForInstaller(lab: Lab, node: HostRecord): Promise<void> {
  if (!hasBcm(lab.record) || isHeadNode(node) || node.cut) return;
  const boot = (await mustRunIn(lab, node, ['cat', '/proc/sys/kernel/random/boot_id'])).trim();
  for (const head of headNodes(lab.record.hosts).map(({ name }) => hostOf(lab.record, name))) {
    if (!head.cut && (await isOn(head)))
      await runIn(lab, head, ['timeout', String(LIMIT_S), 'sh', '-c', WAIT, 'sh', boot]);
  }
}
