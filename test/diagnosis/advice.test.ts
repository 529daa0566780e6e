// The plans of `status` for situations that are written down as data. pairs.test.ts follows its advice with the real playbooks.

import { describe, expect, test } from 'vitest';
import { disputeAfter } from '../../src/diagnosis/checks/data.ts';
import { diagnose } from '../../src/diagnosis/diagnose.ts';
import { memoryText, parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { KINDS } from '../../src/diagnosis/finding.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import type { Situation } from '../../src/diagnosis/situation.ts';
import { bcmCluster } from '../../src/platforms/bcm/cluster.ts';
import { type CauseCase, causeCases } from './cases.ts';
import { measuredCases } from './measured-cases.ts';
import { recordingNames, replayed } from './recordings.ts';
import { DISARM, type FakeSite, healthySite, idOf, NOW_MS, nodeIn, reportOn, situationOf } from './world.ts';

function broken(members: number, cases: readonly CauseCase[]): FakeSite {
  const site = healthySite(members, Math.max(3, members + 1));
  for (const [i, one] of cases.entries()) one.breaks(site, `node00${3 - i}`);
  // etcd has no two members at one URL.
  site.members = site.members.filter(({ node }, i, all) => all.findIndex(other => other.node === node) === i);
  return site;
}

/** A plan must have a step for each finding, unless it stops for a person to decide, and no command twice. */
function flawsOfPlan(site: FakeSite): readonly string[] {
  const { findings, steps } = diagnose(situationOf(site), { cluster: bcmCluster('kube-default') }, NOW_MS);
  const commands = steps.flatMap(({ command }) => command ?? []);
  const cured = new Set(steps.flatMap(({ cures }) => cures.map(({ kind }) => kind)));
  const uncured = steps.some(({ isLast }) => isLast) ? [] : findings.filter(({ kind }) => !cured.has(kind));
  return [
    ...commands.filter((command, i) => commands.indexOf(command) < i).map(command => `twice: ${command}`),
    ...uncured.map(({ kind }) => `no step for ${kind}`),
  ];
}

const commandsOf = (steps: readonly { command?: string }[] = []) => steps.map(({ command }) => command);

test('all is well only if every check has passed', () => {
  for (const members of [3, 5, 7]) expect(reportOn(healthySite(members)).advice.reason).toMatch(/^all is well/);
  for (const field of ['hashes', 'metrics', 'sightings', 'backups']) {
    const { advice, checks } = statusReport({ ...situationOf(healthySite(3)), [field]: undefined }, {}, NOW_MS);
    expect(advice.reason).toMatch(/^no problem was found/);
    expect(checks.map(({ outcome }) => outcome)).toContain('incomplete');
  }
});

describe('each cause', () => {
  test.each(causeCases)('$title', one => {
    const site = broken(one.members ?? 3, [one]);
    const { causes, advice } = reportOn(site);
    expect(causes[0]?.kind).toBe(one.cause);
    expect(advice.command).toEqual(one.command);
    expect(advice.reason).toMatch(/^\S.*[^.\s]$/);
    expect(flawsOfPlan(site)).toEqual([]);
  });

  test('has a recording or a case', () => {
    const recorded = recordingNames().flatMap(name => replayed(name).report.causes.map(({ kind }) => kind));
    const written = [...causeCases, ...measuredCases].map(one => one.cause);
    const kinds = new Set([...recorded, ...written, 'members-unknown']);
    expect([...kinds].toSorted()).toEqual(Object.keys(KINDS).toSorted());
  });
});

test('under NOSPACE, a node that never comes back is removed before there is room, and replaced after it', () => {
  const site = Object.assign(healthySite(3), { nospace: true, sizeBytes: 1e8 });
  nodeIn(site, 'node003').power = 'off';
  const { impact, plan, fallback } = reportOn(site);
  expect(impact.service).toBe('read-only');
  expect(commandsOf(plan)).toEqual([undefined, 'quorate run defragment']);
  expect(commandsOf(fallback?.plan)).toEqual([
    'quorate run remove-member -e node=node003',
    'quorate run defragment',
    'quorate run extend-to-three -e nodes=node001,node002,node004',
  ]);
});

test('under CORRUPT, the member that differs is removed, the alarm cleared, and the member added again', () => {
  const site = Object.assign(healthySite(3), { corruptAlarm: true, odd: 'node003' });
  expect(commandsOf(reportOn(site).plan)).toEqual([
    'quorate run remove-member -e node=node003 --allow alarm',
    DISARM,
    'quorate run extend-to-three -e nodes=node001,node002,node003',
  ]);
});

test('where the data alone take up the quota it is raised, after a defragmentation that does not help', () => {
  const site = Object.assign(healthySite(3), { nospace: true, sizeBytes: 1e8, inUseBytes: 1e8, inUseByData: true });
  expect(reportOn(site).advice.command).toBe('quorate run defragment');
  expect(reportOn({ ...site, isCompacted: true }).advice.command).toBe('quorate run raise-quota');
});

test('a database at its quota gets room before a member is added, even without the alarm', () => {
  const site = { ...healthySite(1, 3), sizeBytes: 1e8 };
  expect(reportOn(site).advice.command).toBe('quorate run defragment');
});

test('a negative quota is none', () => {
  expect(reportOn(Object.assign(healthySite(3), { quotaBytes: -1 })).causes).toEqual([]);
});

test('without quorum, wrong certificates are renewed together', () => {
  const site = healthySite(3);
  for (const node of site.nodes) node.certificate = 'expired';
  expect(commandsOf(reportOn(site).plan)).toEqual([
    'quorate run renew-certificate -e node=node001,node002,node003 --allow unseen',
  ]);
});

test('the certificate for peers counts as much as that for clients', () => {
  const situation = situationOf(healthySite(3));
  const nodes = situation.nodes.map(node => {
    const { report } = node;
    if (node.name !== 'node002' || !report?.certificate) return node;
    return { ...node, report: { ...report, peerCertificate: { ...report.certificate, validToMs: NOW_MS - 1 } } };
  });
  expect(statusReport({ ...situation, nodes }, {}, NOW_MS).advice).toEqual({
    reason: 'the peer certificate of etcd on node002 expired on 2026-12-17',
    command: 'quorate run renew-certificate -e node=node002',
    run: { playbook: 'renew-certificate', inputs: { node: 'node002' }, allow: [] },
  });
});

test('nothing restarts the voters while one of them would not come back', () => {
  const site = healthySite(3);
  nodeIn(site, 'node002').deleted = true;
  Object.assign(nodeIn(site, 'node003'), { etcd: 'stopped', data: undefined });
  expect(commandsOf(reportOn(site).plan)).toEqual([
    'quorate run remove-member -e node=node003',
    'quorate run remove-member -e node=node002',
    'quorate run extend-to-three -e nodes=node001,node002,node003',
  ]);
});

describe('while the data of one voter are corrupt', () => {
  const withOdd = (members: number) => Object.assign(healthySite(members), { odd: 'node001' });
  const planOf = (site: FakeSite, more: Partial<Situation> = {}) =>
    commandsOf(statusReport({ ...situationOf(site), ...more }, {}, NOW_MS).plan);
  const ids = (site: FakeSite, ...nodes: string[]) =>
    site.members.filter(({ node }) => nodes.includes(node)).map(({ id }) => id);

  test('a member whose directory was deleted goes first, and the verdict outlasts the majority', () => {
    const site = withOdd(3);
    nodeIn(site, 'node002').deleted = true;
    const [first = '', ...rest] = planOf(site);
    expect(first).toBe('quorate run remove-member -e node=node002');
    expect(rest[0]).toBe('quorate run remove-member -e node=node001');
    const { cluster, hashes } = situationOf(site);
    const { dispute } = parseMemory(
      memoryText({ ...parseMemory(''), dispute: cluster && disputeAfter({ cluster, hashes }) }),
    );
    site.members = site.members.filter(({ node }) => node !== 'node002');
    Object.assign(nodeIn(site, 'node002'), { inOverlay: false, etcd: 'stopped', deleted: false, data: undefined });
    expect(planOf(site, { dispute })).toEqual(rest);
    expect(planOf(site)).toEqual([undefined]);
  });

  test('without a majority, no member is added, and no healthy one removed', () => {
    const site = withOdd(3);
    Object.assign(nodeIn(site, 'node003'), { etcd: 'stopped', data: undefined });
    nodeIn(site, 'node002').deleted = true;
    expect(planOf(site)).toEqual(['quorate run remove-member -e node=node003', undefined]);
  });

  test('a member that has copied the data of the leader since makes no majority', () => {
    const site = withOdd(3);
    const dispute = { memberIds: ids(site, 'node001', 'node002'), soundIds: [] };
    const metrics = new Map(
      situationOf(site)
        .metrics?.entries()
        .map(([id, one]) => [id, { ...one, hasCopied: true }]),
    );
    expect(planOf(site, { dispute })[0]).toBe('quorate run remove-member -e node=node001');
    expect(planOf(site, { dispute, metrics })).toEqual([undefined]);
  });

  test('no unfinished run is resumed', () => {
    const unfinishedRun = { run: 'a-run', playbook: 'add-member', nodes: ['node004'] };
    expect(planOf(withOdd(3), { unfinishedRun })[0]).toBe('quorate run remove-member -e node=node001');
  });
});

describe('the impact', () => {
  const serviceWith = (power: 'off' | 'locked' | 'cut', cannotAsk?: string) => {
    const site = Object.assign(healthySite(3), { tellsWithoutQuorum: false });
    for (const node of site.nodes) node.power = power;
    return statusReport({ ...situationOf(site), cannotAsk }, {}, NOW_MS).impact.service;
  };
  test('nodes that are off have no quorum', () => expect(serviceWith('off')).toBe('down'));
  test('nodes that let nobody log in may well have one', () => expect(serviceWith('locked')).toBe('unknown'));
  test('so may nodes that this machine does not reach', () => expect(serviceWith('cut')).toBe('unknown'));

  test('members that run, where etcdctl does not work', () => {
    const situation = { ...situationOf(healthySite(3)), cluster: undefined, cannotAsk: 'etcdctl cannot be used' };
    expect(statusReport(situation, {}, NOW_MS)).toMatchObject({
      impact: { service: 'unknown' },
      causes: [{ kind: 'members-unknown' }],
    });
  });
});

test('nodes that are all off are one cause', () => {
  const site = healthySite(3, 3);
  for (const node of site.nodes) node.power = 'off';
  expect(reportOn(site).advice.reason).toBe(
    'node001, node002, node003 are off, or have lost their network. Switch them on. If they are on, check their addresses and links at their consoles. Only if node001, node002, node003 never come back: Find a snapshot, and nodes to restore the cluster on',
  );
  expect(reportOn(site).plan).toHaveLength(1);
});

describe('a failure that no check explains', () => {
  function failing(): FakeSite {
    const site = healthySite(3);
    for (const node of site.nodes)
      node.traits = new Map([
        ['LimitDATA', 'infinity'],
        ['--cert-file', `/pki/${node.name}.pem`],
      ]);
    const traits = new Map([
      ['drop-in:/m.conf', 'LimitDATA=50M'],
      ['LimitDATA', '52428800'],
      ['--cert-file', '/pki/node003.pem'],
    ]);
    Object.assign(nodeIn(site, 'node003'), { etcd: 'stopped', lastExit: 'exit status 2', failures: 5, traits });
    return site;
  }

  test('gets the log and the differences, and no replacement', () => {
    const report = reportOn(failing());
    expect(report.causes).toMatchObject([
      {
        text: 'etcd on node003 keeps failing: its last words',
        evidence: [
          'the process on node003 ended: exit status 2',
          'LimitDATA: 52428800 on node003, infinity on node001, node002',
          'node003 has the drop-in /m.conf (LimitDATA=50M), unlike node001, node002',
        ],
      },
    ]);
    expect(JSON.stringify(report)).not.toMatch(/replace|remove-member/);
    expect(commandsOf(report.plan)).toEqual([undefined, 'quorate run start-member -e node=node003']);
  });

  test.each([
    ['something was changed since', { isRepaired: true }],
    ['the disk has room again', { signs: new Set(['no-space']) }],
    ['the port is free again', { signs: new Set(['address-in-use']) }],
  ])('counts no more if %s', (_, repair) => {
    const site = failing();
    Object.assign(nodeIn(site, 'node003'), repair);
    expect(reportOn(site).advice.command).toBe('quorate run start-member -e node=node003');
  });
});

test('a member that is started again and again, and fails each time, has not just started', () => {
  const site = healthySite(3);
  Object.assign(nodeIn(site, 'node003'), { etcd: 'starts', starts: 5, failures: 4 });
  expect(reportOn(site).causes).toMatchObject([{ kind: 'etcd-crashes' }]);
});

test('a restore is told which old members do not come back', () => {
  const site = Object.assign(healthySite(3, 3), { snapshotMs: NOW_MS });
  for (const name of ['node002', 'node003']) nodeIn(site, name).power = 'off';
  expect(reportOn(site).fallback?.plan[1]?.command).toBe(
    'quorate run restore-cluster -e nodes=node001 -e lost=node002,node003 -e snapshot=/backup/etcd-node001-1 --allow quorum-lost --allow unseen',
  );
});

test('an old snapshot that was copied back does not outrank a survivor', () => {
  const site = healthySite(3);
  for (const name of ['node002', 'node003']) Object.assign(nodeIn(site, name), { etcd: 'stopped', data: undefined });
  const { nodes, backups, ...situation } = situationOf(site);
  const newest = backups?.newest && { ...backups.newest, revision: 9, writtenMs: NOW_MS + 1 };
  const read = nodes.map(node => ({ ...node, revision: node.name === 'node001' ? 1640 : 0 }));
  const { advice } = statusReport(
    { ...situation, nodes: read, backups: backups && { ...backups, newest } },
    {},
    NOW_MS,
  );
  expect(advice.command).toMatch(/^quorate run snapshot-without-quorum -e node=node001 /);
});

test('where a minority lost its data and the others have just started, they are waited for', () => {
  const site = healthySite(3);
  for (const node of site.nodes) node.upMs = 1000;
  delete nodeIn(site, 'node002').data;
  const { advice } = statusReport({ ...situationOf(site), cluster: undefined }, {}, NOW_MS);
  expect(advice).toMatchObject({
    command: null,
    reason: expect.stringMatching(/^the voters do not agree on a leader/),
  });
});

test.each([true, false])(
  'a voter that BCM is starting has lost nothing (members are listed: %s)',
  tellsWithoutQuorum => {
    const site = { ...healthySite(1, 3), tellsWithoutQuorum };
    site.members.push({ id: 'fe', node: 'node002', role: 'voter', started: false });
    const situation = situationOf(site);
    const role = { from: 'overlay', name: 'kube-default-etcd-learners', isForLearners: true };
    const nodes = situation.nodes.map(node => (node.name === 'node002' ? { ...node, role } : node));
    const { advice } = statusReport({ ...situation, nodes }, {}, NOW_MS);
    expect(advice).toMatchObject({ command: null, reason: expect.stringMatching(/^BCM is starting .* node002/) });
  },
);

test('without quorum, a member that two logs know to be removed is not started again', () => {
  const site = { ...healthySite(3), tellsWithoutQuorum: false };
  for (const node of site.nodes) node.etcd = 'stopped';
  const situation = situationOf(site);
  const removed = new Set([idOf('node002')]);
  const nodes = situation.nodes.map(({ report, ...node }) => ({
    ...node,
    ...(report && { report: { ...report, removed } }),
  }));
  expect(statusReport({ ...situation, nodes }, {}, NOW_MS).advice.command).toBe(
    'quorate run start-member -e node=node001,node003',
  );
});

test('a member that BCM is still stopping is started with the others', () => {
  const site = healthySite(3);
  for (const node of site.nodes) Object.assign(node, { inOverlay: false, etcd: 'stopped' });
  nodeIn(site, 'node003').etcd = 'stops';
  expect(reportOn(site).advice.command).toBe('quorate run start-member -e node=node001,node002,node003');
});
