import { CHECKS, type CheckName } from '../checks/all.ts';
import { keysOf } from '../facts.ts';
import type { FindingKind } from '../finding.ts';
import { isInRuleGroup } from './apply.ts';
import { CLUSTER_RULES, OVERRIDING_RULES } from './cluster.ts';
import { MEMBER_RULES } from './members.ts';
import { CONTACT_LOST, COPY_NOT_PUT_BACK, ROLE_ON_CATEGORY } from './platforms/head-node.ts';
import { CONTROL_PLANE_RULES } from './platforms/kubelet.ts';
import type { Rule } from './rule.ts';
import { PATH_RULES, SERVICE_RULES } from './service.ts';
import { SERVING_RULES } from './serving.ts';

/** All rules. A rule can explain only the findings of later ones, so causes come before their symptoms. */
export const RULES: readonly Rule[] = [
  CONTACT_LOST,
  ROLE_ON_CATEGORY,
  ...OVERRIDING_RULES,
  COPY_NOT_PUT_BACK,
  ...PATH_RULES,
  ...MEMBER_RULES,
  ...SERVING_RULES,
  ...CLUSTER_RULES,
  ...SERVICE_RULES,
  ...CONTROL_PLANE_RULES,
];

/**
 * Returns the check that fails if the rule has a finding, and is incomplete if the rule lacks a fact. An ID begins with
 * the name of its check, unless the rule is about one member or node.
 */
export const checkOf = ({ id, check }: Rule): CheckName =>
  check ?? keysOf(CHECKS).find(name => isInRuleGroup(id, name)) ?? 'members';

/** The conclusions that are drawn from the findings of the rules, each with a sentence for the reference. */
export const CONCLUSIONS: Partial<Record<FindingKind, string>> = {
  'started-empty': 'A majority has started without data and formed a new cluster, and a member still has the old data.',
  'empty-members-run':
    'A majority serves without the old data, which are on a host that is away, beneath a mount or in another directory.',
  'majority-lost': 'So many voters have lost their data that the others can never have a quorum.',
  'members-unknown': 'No member can be asked, and no finding explains that.',
  'leader-overloaded': 'The members agree on a leader but answer no read in time, and no finding explains that.',
  'no-leader': 'Enough voters run for a quorum, but there is none, and no finding explains that.',
};
