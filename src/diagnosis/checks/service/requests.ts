// Checks how the members answer their own clients, whose requests may fail although those of quorate succeed.

import { type Advice, joinAdvice } from '../../../core/commands/advice.ts';
import { type Choice, offer } from '../../../core/commands/choice.ts';
import { seeLog } from '../../commands.ts';
import { isFailure, type ResponseCount, totalOf, withSameMethodAndCode } from '../../evidence/requests.ts';
import { type Finding, nodesOf } from '../../finding.ts';
import type { PlacedMember } from '../../situation.ts';
import { ageOf } from '../../words.ts';
import {
  type Check,
  type ClusterEvidence,
  describeUnexamined,
  examinedMembers,
  labelOf,
  WITHOUT_QUORUM,
} from '../check.ts';
import { memberTrafficIn } from './burdens.ts';
import { describeBlockingRequest, loadOn, REDUCE_LOAD } from './load.ts';
import { describeRepeated, repeatedErrors } from './logged-errors.ts';
import { withoutMetrics } from './performance.ts';
import { describeOutlierProcesses } from './usage.ts';

export const checkRequests: Check = evidence => {
  const proof = 'no requests of clients keep failing or being slow, and no member keeps logging an error';
  const blocking = describeBlockingRequest(evidence);
  if (!evidence.cluster.linearizable) return { remarks: blocking, gaps: [WITHOUT_QUORUM], proof };
  const past = repeatedErrors(evidence).filter(({ isLasting }) => !isLasting);
  return {
    remarks: [...blocking, ...past.map(describeRepeated), ...describeOutlierProcesses(evidence)],
    gaps: [...describeUnexamined(evidence), ...withoutMetrics(evidence)],
    proof,
  };
};

const OVERLOADED = joinAdvice('etcd could not answer in time', REDUCE_LOAD);

/** The usual reasons for which etcd answers with each of gRPC's status codes. */
const REASONS: Readonly<Record<string, Advice | string>> = {
  InvalidArgument:
    'etcd gives that answer to a request above --max-request-bytes (1.5 MiB by default), a transaction with more operations than --max-txn-ops (128) or with one key twice, an empty key, and, with authentication on, a missing user or a wrong password. Correct the client, or raise that limit on all members',
  ResourceExhausted:
    'etcd gives that answer to a message far above --max-request-bytes, and to any write while it is far behind in applying the earlier ones. Have the client send smaller or fewer requests, or raise that limit on all members',
  PermissionDenied: {
    note: "The client's user does not exist, or none of its roles covers those keys. With a certificate, the user is its common name. Grant what is missing",
    choices: [offer('To see the keys that it may use', 'etcdctl user get NAME --detail')],
  },
  Unauthenticated:
    "The client's token has expired, or comes from before a restart or from a member with another --auth-token. Have the client log in again, or restart it",
  OutOfRange:
    'The client asks for a revision that was compacted or does not exist yet, as after a restore, or for a lease that is too long. Restart the client so that it reads the present revision, or keep more history with --auto-compaction-retention',
  NotFound:
    "The client's lease has expired or was revoked, and its keys are gone with it. Have the client take a new lease, and give that a longer time to live",
  FailedPrecondition:
    'The client expects another state: that authentication is on or off, or that a user, a role or a lease exists or does not. Correct the client or that state',
  Unimplemented: 'The client calls a method that this version of etcd does not have. Use a client for this version',
  Unavailable: OVERLOADED,
  DeadlineExceeded: OVERLOADED,
};

const WRONG_LOGIN: Advice = {
  note: 'A client logs in with an unknown user or a wrong password. Correct its login',
  choices: [offer('Or set the password', 'etcdctl user passwd NAME')],
};

function reasonFor({ method, code }: ResponseCount): Advice | string {
  if (method === 'Authenticate' && code === 'InvalidArgument') return WRONG_LOGIN;
  return REASONS[code] ?? 'The log of the client has the full error';
}

/** A kind of failure counts if it has occurred this often during the watch, and in more than this share of the requests. */
const LEAST_FAILURES = 2;
const LEAST_SHARE = 0.01;
const ENDS = 'This warning ends as soon as the requests stop failing';

export function failingRequests(evidence: ClusterEvidence, isMeant: (code: string) => boolean): readonly Finding[] {
  const watched = memberTrafficIn(evidence);
  // The logged errors usually explain the failed requests, so they are quoted here.
  const logged = repeatedErrors(evidence).filter(({ isLasting }) => isLasting);
  // If quorate's own requests are denied, the check of its access reports that.
  const isOwn = ({ code }: ResponseCount): boolean =>
    evidence.authentication === 'denied' && code === 'PermissionDenied';
  const answers = watched.flatMap(one => one.answers);
  const kinds = Map.groupBy(
    answers.filter(one => isFailure(one) && isMeant(one.code) && !isOwn(one)),
    ({ method, code }) => `${method} ${code}`,
  );
  return [...kinds.values()].flatMap(([kind]): readonly Finding[] => {
    if (!kind) return [];
    const failed = totalOf(withSameMethodAndCode(answers, kind));
    const asked = totalOf(answers.filter(({ method }) => method === kind.method));
    const sinceStart = totalOf(watched.flatMap(({ allAnswers }) => withSameMethodAndCode(allAnswers, kind)));
    if (failed < LEAST_FAILURES || failed <= asked * LEAST_SHARE) return [];
    const affected = watched.filter(one => withSameMethodAndCode(one.answers, kind).length > 0);
    const members = affected.map(({ member }) => member);
    const names = members.map(labelOf).toSorted().join(', ');
    const period = ageOf(Math.max(...affected.map(({ durationMs }) => durationMs)));
    return [
      {
        kind: 'requests-fail',
        text: `requests of clients fail on ${names}: in ${period}, ${failed} of ${asked} of the kind ${kind.method} ended with ${kind.code}, as have ${sinceStart} since etcd started`,
        evidence: [...logged.map(describeRepeated), ...members.flatMap(member => loadOn(member, evidence))],
        ...joinAdvice(reasonFor(kind), ENDS, { choices: logOf(members, evidence) }),
      },
    ];
  });
}

function logOf(members: readonly PlacedMember[], evidence: ClusterEvidence): readonly Choice[] {
  const first = examinedMembers(evidence).find(({ node }) => nodesOf(members).includes(node.name));
  return first ? [seeLog(first.node, evidence.site, 'The log may name the client')] : [];
}
