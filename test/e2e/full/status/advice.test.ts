// The advice is followed to its end for a few faults with long plans. The recordings check the first screen for all others.
import { describeAdvice } from '../../../support/stage/advice.ts';

describeAdvice('BCM 9', [
  'a member started with --force-new-cluster',
  'a member started with --force-new-cluster, after which both sides have writes of their own',
  'a power cut damages two databases',
]);
describeAdvice('BCM 11', ['the alarm CORRUPT']);
describeAdvice('systemd', ['a member with an authority of its own']);
// These are staged only if QUORATE_FAULTS asks for them.
describeAdvice('one member', []);
describeAdvice('kubeadm', []);
