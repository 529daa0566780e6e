import { isFlag } from '../../../etcd/model/flags.ts';
import { MUST_AGREE } from '../../../etcd/model/must-agree.ts';
import { parseOptions } from '../../../etcd/model/settings.ts';

const STATE = 'initial-cluster-state';

/**
 * Returns the options with which a learner must start. The learners' overlay may have been cloned long ago, so the
 * members' options replace its own. An option that only the learners have is kept, unless all members must agree in it,
 * it was meant for one earlier start, or etcd does not know it.
 */
export function learnerOptions(ofMembers: readonly string[], ofLearners: readonly string[]): string[] {
  const memberFlags = parseOptions(ofMembers);
  const isDropped = (flag: string): boolean =>
    memberFlags.has(flag) || MUST_AGREE.has(`--${flag}`) || flag.startsWith('initial-cluster') || !isFlag(flag);
  const own = ofLearners.filter(option => !parseOptions([option]).keys().some(isDropped));
  const copied = ofMembers.filter(option => !parseOptions([option]).has(STATE));
  return [...new Set([...copied, ...own, `--${STATE}=existing`])];
}
