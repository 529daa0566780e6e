// Tests the plans of `status` that no recording covers. pairs/pairs.ts follows its advice with the real playbooks.

import { describe, expect, test } from 'vitest';
import { nextMismatchRecord } from '../../src/diagnosis/checks/data.ts';
import { memoryText, parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { KINDS } from '../../src/diagnosis/finding.ts';
import { RECORDED_SLIPS, recordedReport } from '../playbooks/past/recorded-slips.ts';
import { causeCases } from './cases.ts';
import {
  after,
  alarm,
  all,
  announced,
  DISARM,
  databasesOf,
  deletedOn,
  facts,
  healthy,
  idOf,
  inCertificates,
  inReports,
  inUnits,
  NODES,
  NOW_MS,
  newestSnapshot,
  off,
  onNodes,
  otherDataOn,
  silenced,
  spared,
  statusAfter,
  statusOfRecording,
  stopped,
  unexamined,
  wiped,
  withoutMemberList,
} from './edits.ts';
import { measuredCases } from './measured-cases.ts';
import { recordingNames, replayed } from './recordings.ts';

const commandsOf = (steps: readonly { command?: string }[] = []) => steps.map(({ command }) => command);

test('status reports "all is well" only if every check has passed', () => {
  expect(statusAfter().advice.reason).toMatch(/^all is well/);
  for (const field of ['hashes', 'metrics', 'sightings', 'backups']) {
    const { advice, checks } = statusAfter(facts({ [field]: undefined }));
    expect(advice.reason).toMatch(/^no problem was found/);
    expect(checks.map(({ outcome }) => outcome)).toContain('incomplete');
  }
});

describe('each kind of finding', () => {
  test.each(causeCases)('$cause is found, with the expected advice', ({ cause, edit, command }) => {
    const { causes, advice } = statusAfter(edit);
    expect(causes[0]?.kind).toBe(cause);
    expect(advice.command).toEqual(command);
    expect(advice.reason).toMatch(/^\S.*[^.\s]$/);
  });

  test('has a recording or a case', () => {
    const reports = [
      ...recordingNames().map(name => replayed(name).report),
      ...RECORDED_SLIPS.map(({ path }) => recordedReport(path)),
    ];
    const recorded = reports.flatMap(({ causes }) => causes.map(({ kind }) => kind));
    const written = [...causeCases, ...measuredCases].map(one => one.cause);
    const kinds = new Set([...recorded, ...written, 'members-unknown']);
    expect([...kinds].toSorted()).toEqual(Object.keys(KINDS).toSorted());
  });
});

test('under NOSPACE, status advises removing a dead node before freeing space, and replacing it afterwards', () => {
  const { impact, plan, fallback } = statusOfRecording('the alarm NOSPACE, and a node that is off for good');
  expect(impact.service).toBe('read-only');
  expect(commandsOf(plan)).toEqual([undefined, 'quorate run defragment']);
  expect(commandsOf(fallback?.plan)).toEqual([
    'quorate run remove-member -e node=node003',
    'quorate run defragment',
    'quorate run extend-to-three -e nodes=node001,node002,node004',
  ]);
});

test('under CORRUPT, status advises removing the member that differs, clearing the alarm, and adding it again', () => {
  expect(commandsOf(statusOfRecording('the alarm CORRUPT').plan)).toEqual([
    'quorate run remove-member -e node=node003 --allow alarm',
    DISARM,
    'quorate run extend-to-three -e nodes=node001,node002,node003',
  ]);
});

test('status advises raising the quota if the live data fill it and defragmentation does not help', () => {
  const full = all(alarm('NOSPACE'), databasesOf(2 ** 31, 2 ** 31));
  expect(statusAfter(full).advice.command).toBe('quorate run defragment');
  expect(statusAfter(full, facts({ isCompacted: true })).advice.command).toBe('quorate run raise-quota');
});

test('status advises making room in a full database before adding a member, even without the alarm', () => {
  expect(statusAfter(spared('node002', 'node003'), databasesOf(2 ** 31)).advice.command).toBe('quorate run defragment');
});

test('a negative quota means that there is no limit', () => {
  const unlimited = inReports(NODES, ({ settings }) => ({
    host: undefined,
    settings: new Map([...settings, ['quota-backend-bytes', '-1']]),
  }));
  expect(statusAfter(unlimited, databasesOf(2 ** 31)).causes).toEqual([]);
});

test('status checks the peer certificate as strictly as the client certificate', () => {
  const expired = inReports(['node002'], ({ certificate }) => ({
    peerCertificate: { ...certificate, validToMs: NOW_MS - 1 },
  }));
  expect(statusAfter(expired).advice).toEqual({
    reason: 'the peer certificate of etcd on node002 expired on 2026-12-30',
    command: 'quorate run renew-certificate -e node=node002',
    run: { playbook: 'renew-certificate', inputs: { node: 'node002' }, allow: [] },
  });
});

test('status advises renewing a certificate from another CA while its member still serves', () => {
  expect(statusAfter(inCertificates(['node003'], { wanted: 'CN=other' })).advice.command).toBe(
    'quorate run renew-certificate -e node=node003',
  );
});

test('status advises no restart of the voters while one of them would not come back', () => {
  expect(commandsOf(statusAfter(deletedOn('node002'), wiped('node003')).plan)).toEqual([
    'quorate run remove-member -e node=node003',
    'quorate run remove-member -e node=node002',
    'quorate run extend-to-three -e nodes=node001,node002,node003',
  ]);
});

describe('the advice of status while the data of one voter are corrupt', () => {
  const odd = otherDataOn('node001');
  const planAfter = (...edits) => commandsOf(statusAfter(odd, ...edits).plan);

  test('removes a member with a deleted directory first, and still knows the corrupt voter afterwards', () => {
    const [first = '', ...rest] = planAfter(deletedOn('node002'));
    expect(first).toBe('quorate run remove-member -e node=node002');
    expect(rest[0]).toBe('quorate run remove-member -e node=node001');
    const { dispute } = parseMemory(memoryText({ ...parseMemory(''), dispute: nextMismatchRecord(after(odd)) }));
    expect(planAfter(spared('node002'), facts({ dispute }))).toEqual(rest);
    expect(planAfter(spared('node002'))).toEqual([undefined]);
  });

  test('adds or removes no member before the data are saved, if there is no majority', () => {
    expect(statusAfter(odd, wiped('node003'), deletedOn('node002')).plan).toMatchObject([
      { action: 'decide how to save the data' },
    ]);
  });

  test("does not count a member towards the majority if it has since copied the leader's data", () => {
    const dispute = { memberIds: ['node001', 'node002'].map(idOf), soundIds: [] };
    const metrics = new Map(healthy.metrics.entries().map(([id, one]) => [id, { ...one, hasCopied: true }]));
    expect(planAfter(facts({ dispute }))[0]).toBe('quorate run remove-member -e node=node001');
    expect(planAfter(facts({ dispute, metrics }))).toEqual([undefined]);
  });

  test('does not resume an unfinished run', () => {
    const unfinishedRun = { run: 'a-run', playbook: 'add-member', nodes: ['node004'] };
    expect(planAfter(facts({ unfinishedRun }))[0]).toBe('quorate run remove-member -e node=node001');
  });
});

describe('the impact on clients that status reports', () => {
  const serviceWith = fields => statusAfter(withoutMemberList, unexamined(NODES, fields)).impact.service;
  const loginProblem = { why: 'the key is refused', fix: 'add your key' };
  test('is an outage if the nodes are off', () => expect(serviceWith({ deviceStatus: 'DOWN' })).toBe('down'));
  test('is unknown if the nodes only refuse logins', () => expect(serviceWith({ loginProblem })).toBe('unknown'));
  test('is unknown if this machine cannot reach the nodes', () => expect(serviceWith({})).toBe('unknown'));

  test('is unknown if the members run but etcdctl cannot be used', () => {
    expect(statusAfter(withoutMemberList, facts({ cannotAsk: 'etcdctl cannot be used' }))).toMatchObject({
      impact: { service: 'unknown' },
      causes: [{ kind: 'members-unknown' }],
    });
  });
});

test('status reports a single cause if all nodes are off', () => {
  const { advice, plan } = statusAfter(off(...NODES), facts({ spares: [] }));
  expect(advice.reason).toBe(
    'node001, node002, node003 are off, or have lost their network. Switch them on. If they are on, check their addresses and links at their consoles. Only if node001, node002, node003 never come back: Find a snapshot, and nodes to restore the cluster on',
  );
  expect(plan).toHaveLength(1);
});

describe('if no check explains why a member has failed, status', () => {
  const FAILING = 'a member with too little memory';

  test('shows the log and the settings that differ, and does not advise a replacement', () => {
    const report = statusOfRecording(FAILING);
    expect(report.causes).toMatchObject([
      { evidence: expect.arrayContaining([expect.stringMatching(/^LimitDATA: \d+ on node002/)]) },
    ]);
    expect(JSON.stringify(report.plan)).not.toMatch(/replace|remove-member/);
    expect(commandsOf(report.plan)).toEqual([undefined, 'quorate run start-member -e node=node002']);
  });

  test.each([
    ['something was changed since', { changedMs: NOW_MS }],
    ['the disk has room again', { signs: new Set(['no-space']) }],
    ['the port is free again', { signs: new Set(['address-in-use']) }],
  ])('advises starting the member again if %s', (_, repair) => {
    const failed = all(
      stopped('node003'),
      inUnits(['node003'], { lastExit: 'exit status 2' }),
      inReports(['node003'], () => ({ recentFailures: 5, failedMs: NOW_MS - 1000, lastWords: 'it broke' })),
    );
    expect(statusAfter(failed).advice.command).toBeNull();
    expect(
      statusAfter(
        failed,
        inReports(['node003'], () => repair),
      ).advice.command,
    ).toBe('quorate run start-member -e node=node003');
  });
});

test('status does not treat a member in a crash loop as recently started', () => {
  const starting = all(silenced('node003'), inUnits(['node003'], { sinceMs: NOW_MS - 2000 }));
  const again = inReports(['node003'], () => ({ recentStarts: 5, recentFailures: 4 }));
  expect(statusAfter(starting).causes).toMatchObject([{ kind: 'etcd-starting' }]);
  expect(statusAfter(starting, again).causes).toMatchObject([{ kind: 'etcd-crashes' }]);
});

describe('the advice of status after the loss of a majority', () => {
  const lost = all(wiped('node002', 'node003'), newestSnapshot({ revision: 9, writtenMs: NOW_MS + 1 }));
  const survivor = (revision, surplus?) => onNodes(['node001'], () => ({ revision, surplus }));
  const SAVE = /^quorate run snapshot-without-quorum -e node=node001 /;
  const RESTORE = /^quorate run restore-cluster .* --allow unseen$/;

  test.each([
    ['is ahead of a snapshot that was copied back', survivor(1640), SAVE],
    ['is not ahead', survivor(9), RESTORE],
    ['is ahead only by the writes of quorate', survivor(11, { kind: 'none' }), RESTORE],
    [
      'has a newer user at the same revision',
      survivor(9, { kind: 'accounts', revision: 9, accounts: ['user a'] }),
      SAVE,
    ],
    ['has another history', survivor(5, { kind: 'other-history', revision: 5 }), /--allow newer-data$/],
  ])('the first step depends on whether the survivor %s', (_, edit, command) => {
    expect(statusAfter(lost, edit).advice.command).toMatch(command);
  });

  test('the user decides if an earlier restore has saved newer data than the snapshot', () => {
    const saved = ({ backups, ...situation }) => ({
      ...situation,
      backups: { ...backups, replaced: { path: '/b/replaced/etcd-node001-2', revision: 50 } },
    });
    expect(statusAfter(wiped(...NODES), saved).advice).toMatchObject({
      command: null,
      reason: expect.stringContaining('(revision 50) in /b/replaced/etcd-node001-2'),
    });
  });

  test('the restore command lists the old members that do not come back as lost', () => {
    const { fallback } = statusAfter(off('node002', 'node003'), facts({ spares: [] }), newestSnapshot({ revision: 9 }));
    expect(fallback?.plan[1]?.command).toMatch(
      /^quorate run restore-cluster -e nodes=node001 -e lost=node002,node003 -e snapshot=\S+ --allow quorum-lost --allow unseen$/,
    );
  });
});

test('status advises waiting for members that have just started, if only a minority has lost its data', () => {
  const withoutData = inReports(['node002'], ({ data }) => ({ data: { ...data, owner: undefined } }));
  const { advice } = statusAfter(inUnits(NODES, { sinceMs: NOW_MS - 1000 }), withoutData, withoutMemberList);
  expect(advice).toMatchObject({
    command: null,
    reason: expect.stringMatching(/^the voters do not agree on a leader/),
  });
});

test.each([true, false])(
  'status reports no data loss for a voter that BCM is starting (members are listed: %s)',
  isListed => {
    const role = { from: 'overlay', name: 'kube-default-etcd-learners', isForLearners: true };
    const joining = { ...after(wiped('node002')).nodes[1], role };
    const { advice } = statusAfter(
      spared('node002', 'node003'),
      announced('node002', 'voter'),
      inReports(['node001'], () => ({
        peers: new Map(['node001', 'node002'].map(name => [idOf(name), `https://10.141.0.${name.at(-1)}:2380`])),
      })),
      situation => ({
        ...situation,
        nodes: [...situation.nodes, { ...joining, report: { ...joining.report, peers: new Map() } }],
      }),
      isListed ? all() : withoutMemberList,
    );
    expect(advice).toMatchObject({ command: null, reason: expect.stringMatching(/^BCM is starting .* node002/) });
  },
);

test('without a quorum, status does not advise starting a member that two logs show as removed', () => {
  const removed = inReports(NODES, () => ({ removed: new Set([idOf('node002')]), peers: new Map() }));
  expect(statusAfter(stopped(...NODES), removed, withoutMemberList).advice.command).toBe(
    'quorate run start-member -e node=node001,node003',
  );
});

test('status advises starting a member that BCM is still stopping together with the others', () => {
  const stopping = inUnits(['node003'], { state: 'deactivating', hasProcess: true });
  expect(statusOfRecording('a member retired, like all others', stopping).advice.command).toBe(
    'quorate run start-member -e node=node001,node002,node003',
  );
});
