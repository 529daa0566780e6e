// Reads the members of a stage without quorate.
import { membersAt } from '../../../src/stage/by-hand.ts';
import { UNITS } from '../../../src/stage/stage.ts';
import type { Stage } from './stage.ts';

/** Returns the members' nodes in sorted order, with ` learner` appended to learners. */
export async function memberNodes(stage: Stage, asked: string): Promise<readonly string[]> {
  return (await membersAt(stage, asked)).map(one => (one.isLearner ? `${one.node} learner` : one.node)).sort();
}

export async function isActive(stage: Stage, host: string): Promise<boolean> {
  if (!UNITS.includes(stage.platform)) return (await stage.exec(host, ['pgrep', '-x', 'etcd'])).exitCode === 0;
  return (await stage.exec(host, ['systemctl', 'show', '--property=ActiveState', 'etcd'])).stdout.includes('=active');
}
