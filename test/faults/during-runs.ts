// The faults that the campaigns inject during a run, and undo again. A row says how the run may react, not what `status` advises.
import { setTimeout as sleep } from 'node:timers/promises';
import { succeeded, type TestLab } from '../support/lab.ts';
import { addByHand, cmsh, isActive, memberId, memberList } from '../support/runs.ts';

/** A fault, without the host it strikes. */
export interface FaultKind {
  /** The possible targets: current or future voters, the head node, or something other than a host. */
  readonly strikes: 'nodes' | 'head node' | 'BCM';
  /** Returns false if the fault has nothing to harm, and was therefore not injected. */
  strike(lab: TestLab, host: string): Promise<boolean>;
  /** `inOverlay` lists the nodes that are in the members' overlay once the playbook has reached its goal. */
  undo(lab: TestLab, host: string, inOverlay: readonly string[]): Promise<void>;
  /** True if the host's voter is unavailable while the fault lasts. */
  readonly takesVoter: boolean;
  /** True if the run's process survives the fault. */
  readonly runGoesOn: boolean;
  /** Matches the leftovers that the fault prevents a run from removing. */
  readonly leaves?: RegExp;
  /** True if the next run that connects to the nodes removes those leftovers. */
  readonly swept?: boolean;
  /** Matches the error of a run that this fault stops, unless the error names the faulty node. */
  readonly says: RegExp;
  /**
   * The longest extra pause in writes that the fault may cause if it leaves a quorum. The default allows for an
   * unplanned election, plus a client's timeout for a lost node.
   */
  readonly stallsMs?: number;
}

const SLOW_MS = 8000;
/** The client that writes runs on the head node. */
const ALWAYS = Number.POSITIVE_INFINITY;
/** The message of `rsync_dir` for a copy that may be outdated, because the other voters have elected a leader since. */
const STALE_COPY = /the leader has changed since it was taken/;
/** Matches the errors about something that BCM failed to apply to a unit, a node or a commit. */
const BCM_DID_NOT = new RegExp(
  [
    '^etcd on node\\d{3} is not ',
    '^the change was made, but its effect was not seen .*(kube-default|node\\d{3})',
    '^node\\d{3} is .*, not UP',
    '^the installer of node\\d{3} ',
    '^the next install mode of node\\d{3} ',
    '^node\\d{3} (has not come nearer|was not in sync) ',
  ].join('|'),
);
const NO_ROOM = /no space left|the disk of headnode is full \(|jobs cannot be recorded/i;
const OVERLAY = 'configurationoverlay; use kube-default-etcd';
/** A member that somebody else adds during a run. No scenario uses it. */
const STRANGER = 'node005';

const fault = async (lab: TestLab, what: string, host: string): Promise<true> => {
  succeeded(await lab.lab('fault', what, host));
  return true;
};

/** A fault of `quorate lab fault`, and the one that undoes it. */
function ofHost(
  strikes: FaultKind['strikes'],
  does: string,
  undoes: string | undefined,
  more: Partial<FaultKind> = {},
): FaultKind {
  return {
    strikes,
    strike: (lab, host) => fault(lab, does, host),
    undo: async (lab, host) => {
      if (undoes !== undefined) await fault(lab, undoes, host);
    },
    takesVoter: false,
    runGoesOn: true,
    says: STALE_COPY,
    ...more,
  };
}

/** A fault of the etcd process. It has no effect on a host where etcd is not running. */
function ofEtcd(does: string, undoes: string | undefined, more: Partial<FaultKind> = {}): FaultKind {
  const kind = ofHost('nodes', does, undoes, more);
  const runs = (lab: TestLab, host: string) => isActive(lab, host);
  return {
    ...kind,
    strike: async (lab, host) => (await runs(lab, host)) && kind.strike(lab, host),
    undo: async (lab, host, inOverlay) => {
      if (await runs(lab, host)) await kind.undo(lab, host, inOverlay);
    },
  };
}

/** A fault setting of the simulated CMDaemon. `HOST` stands for the target host. */
function ofBcm(on: string, off: string, says: RegExp, strikes: FaultKind['strikes'] = 'BCM'): FaultKind {
  const set = (lab: TestLab, assignment: string, host: string) =>
    fault(lab, 'cmdaemon', assignment.replace('HOST', host));
  return {
    strikes,
    strike: (lab, host) => set(lab, on, host),
    undo: async (lab, host) => void (await set(lab, off, host)),
    // A member that BCM keeps stopped counts as down.
    takesVoter: strikes === 'nodes',
    runGoesOn: true,
    says,
  };
}

export const kinds: Readonly<Record<string, FaultKind>> = {
  'power-off': ofHost('nodes', 'power-off', 'power-on', { takesVoter: true }),
  cut: ofHost('nodes', 'cut', 'heal', { takesVoter: true, swept: true }),
  'kill-etcd': ofEtcd('kill-etcd', undefined),
  'freeze-etcd': ofEtcd('freeze-etcd', 'thaw-etcd', { takesVoter: true }),
  'slow-etcd': ofEtcd('freeze-etcd', undefined, {
    stallsMs: 2 * SLOW_MS,
    strike: async (lab, host) => {
      if (!(await isActive(lab, host))) return false;
      await fault(lab, 'freeze-etcd', host);
      await sleep(SLOW_MS);
      return fault(lab, 'thaw-etcd', host);
    },
  }),
  // A running member keeps running, but one that is restarted meanwhile does not come back.
  fill: ofHost('nodes', 'fill', 'free', { takesVoter: true, says: NO_ROOM }),
  'fill-run': ofHost('nodes', 'fill-run', 'free', { says: NO_ROOM }),
  'drop-ssh': ofHost('nodes', 'drop-ssh', undefined, { swept: true }),

  'kill-run': {
    ...ofHost('head node', '', undefined, { runGoesOn: false }),
    // With `-e` the process has another title (src/cli/process-title.ts).
    strike: async lab =>
      (await lab.exec('headnode', ['pkill', '-KILL', '-f', '^(quorate|/opt/quorate-node .*quorate.js) run']))
        .exitCode === 0,
  },
  'head-off': ofHost('head node', 'power-off', 'power-on', { runGoesOn: false, stallsMs: ALWAYS }),
  // If the run ends while the head node is cut off, it cannot clean up on the nodes.
  'head-cut': ofHost('head node', 'cut', 'heal', {
    swept: true,
    says: /(is|are) unreachable|no way to it through the network|no member of etcd answers/,
    stallsMs: ALWAYS,
  }),
  // Files cannot be removed either. A leftover lock is recognized as stale because its holder is dead.
  'head-full': ofHost('head node', 'fill', 'free', {
    says: NO_ROOM,
    leaves: /^headnode: (\S+\/quorate\/\S*lock\s*)+$/,
  }),
  'head-run-full': ofHost('head node', 'fill-run', 'free', { says: NO_ROOM }),

  'bcm-slow': ofBcm('slowdown=15', 'slowdown=1', BCM_DID_NOT),
  'bcm-never': ofBcm('slowdown=0', 'slowdown=1', BCM_DID_NOT),
  'bcm-gone': ofBcm('notConnected=true', 'notConnected=false', /can't reach CMDaemon/),
  'no-certificate': ofBcm('certificateNeverIssued=true', 'certificateNeverIssued=false', BCM_DID_NOT),
  'no-return': ofBcm('peerStaysDown=HOST', 'peerStaysDown=', STALE_COPY, 'nodes'),
  misread: ofBcm('commitLosesChange=true', 'commitLosesChange=false', BCM_DID_NOT),

  'other-edit': {
    ...ofBcm('', '', /^somebody else is changing the overlay kube-default/),
    strike: async lab => {
      await cmsh(lab, `${OVERLAY}; set priority 490; commit`);
      return true;
    },
    undo: async lab => void (await cmsh(lab, `${OVERLAY}; set priority 500; commit`)),
  },
  'other-stop': {
    ...ofHost('nodes', '', undefined, {
      takesVoter: true,
      says: /^somebody else is changing the overlay kube-default/,
    }),
    strike: async (lab, host) => {
      if (!(await isActive(lab, host))) return false;
      await cmsh(lab, `${OVERLAY}; removefrom nodes ${host}; commit`);
      return true;
    },
    // If the playbook itself removes this node, putting it back would undo the playbook's goal.
    undo: async (lab, host, inOverlay) => {
      if (inOverlay.includes(host)) await cmsh(lab, `${OVERLAY}; append nodes ${host}; commit`);
    },
  },
  'other-member': {
    ...ofBcm('', '', /node005|10\.141\.0\.5|^another learner is there/),
    strike: async lab => {
      await addByHand(lab, STRANGER, await someMember(lab));
      return true;
    },
    undo: async lab => {
      const asked = await someMember(lab);
      const id = await memberId(lab, asked, STRANGER).catch(() => undefined);
      if (id !== undefined) await lab.etcdctl(asked, `member remove ${id}`);
    },
  },
};

async function someMember(lab: TestLab): Promise<string> {
  for (const node of ['node001', 'node002', 'node003', 'node004'])
    if (
      await memberList(lab, node).then(
        () => true,
        () => false,
      )
    )
      return node;
  throw new Error('no node lists the members');
}
