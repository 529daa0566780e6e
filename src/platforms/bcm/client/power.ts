import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { command } from '../script.ts';
import { change } from './cmsh.ts';

/**
 * Asks BCM, on the head node, to switch a node on, even if it was closed for its repair. Resolves to its complaint, as
 * for a node without a controller.
 */
export async function switchOn(head: Host, node: string): Promise<string | undefined> {
  try {
    const printed = await change(head, 'cmsh', ['device', command(['use', node]), 'power -f on']);
    return /\[ +ON +\]/.test(printed) ? undefined : `cmsh answers: ${printed.trim()}`;
  } catch (error) {
    if (error instanceof Failure && error.code === 'bcm-refused') return error.message;
    throw error;
  }
}
