import { readFile } from 'node:fs/promises';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { nagiosReport, prometheusText } from '../../../src/cli/status/monitoring.ts';
import { renderStatus, statusReport } from '../../../src/cli/status/status-report.ts';
import { bcmCluster } from '../../../src/platforms/bcm/cluster.ts';
import { publishedSchema } from '../../../src/reference/schemas.ts';
import { scheduled } from '../../diagnosis/cases.ts';
import {
  after,
  alarm,
  all,
  facts,
  inMembers,
  inStatuses,
  inUnits,
  NODES,
  NOW_MS,
  off,
  silenced,
  spared,
  statusAfter,
  statusOfRecording,
  stopped,
  unexamined,
  withoutMemberList,
} from '../../diagnosis/edits.ts';
import { allSituations } from '../../diagnosis/situations.ts';

const page = (name: string) => readFile(new URL(`../../../docs/${name}`, import.meta.url), 'utf8');

test('status prints the impact first, and the next command last', () => {
  const report = statusAfter(stopped('node003'), inUnits(['node003'], { lastExit: 'signal 9' }));
  expect(renderStatus(report).split('\n')).toEqual([
    'clients can read and write; one more failure would stop the cluster',
    'NAME     ROLE   HEALTH     LEADER  LAG  ID                PEER URL',
    'node001  voter  healthy    leader    0  4a336cbcb0bafdc0  https://10.141.0.1:2380',
    'node002  voter  healthy              0  10cee25dc156ff4a  https://10.141.0.2:2380',
    'node003  voter  unhealthy            -  bd786940e5446229  https://10.141.0.3:2380',
    '3 voters (2 healthy), 0 learners; quorum 2; fault tolerance 0',
    'error: etcd on node003 is stopped (signal 9); its data are there, and no obstacle to a start was found [etcd-stopped, new]',
    '--details shows 3 incomplete checks',
    'type next: quorate run start-member -e node=node003',
    '',
  ]);
});

test("the manual's example matches the real output of status", async () => {
  const [text, report] = [
    await page('status.md'),
    statusOfRecording('the alarm NOSPACE, and a node that is off for good'),
  ];
  expect(/# quorate status\n([^`]*)/.exec(text)?.[1]).toBe(renderStatus(report));
});

test('without a quorum or a member list, status finds the stopped members from their nodes', () => {
  const report = statusAfter(
    stopped('node002', 'node003'),
    inUnits(['node001'], { sinceMs: NOW_MS - 1000 }),
    withoutMemberList,
  );
  expect(renderStatus(report)).toMatch(
    /^clients can neither read nor write: there is no quorum\nerror: etcd on node002, node003 is stopped.*\n[\s\S]*type next: quorate run start-member -e node=node002,node003\n$/,
  );
});

test('status advises no command if no node has ever run etcd', () => {
  const { advice, impact } = statusReport({ nodes: [], spares: [] }, {}, NOW_MS);
  expect(advice).toMatchObject({ command: null, reason: expect.stringMatching(/^no member of etcd answers/) });
  expect(impact.service).toBe('unknown');
});

test('for a healthy cluster, status says that all is well and lists its checks', () => {
  expect(renderStatus(statusAfter())).toMatch(
    /\nall is well: 3 healthy voters, of which 1 may fail\nchecked: members, restart, settings, alarms, other-clusters, identity, .*backups, runs\nnothing to do\n$/,
  );
});

test('every command that status advises repeats the options that differ from the defaults', () => {
  const inputs = { inventory: 'my hosts.yml', cluster: bcmCluster('second') };
  expect(statusReport(after(spared('node003')), inputs, NOW_MS).advice.command).toBe(
    "quorate run extend-to-three -i 'my hosts.yml' -e nodes=node001,node002,node003 -e etcd_cluster=second",
  );
});

test('status advises no playbook that starts etcd if another supervisor starts it', () => {
  const cluster = { ...bcmCluster('etcd'), platform: 'external' } as const;
  expect(statusReport(after(silenced('node003')), { cluster }, NOW_MS).advice).toMatchObject({
    command: null,
    reason: expect.stringContaining('start-member cannot be run on the platform external'),
  });
});

test('members are shown with their nodes, and commands name the nodes', () => {
  const text = renderStatus(
    statusAfter(
      stopped('node003'),
      inMembers(NODES, ({ name }) => ({ name: `etcd${name.at(-1)}` })),
    ),
  );
  expect(text).toMatch(/^node003 \(etcd3\) +voter +unhealthy[\s\S]*start-member -e node=node003\n$/m);
});

test('status shows how far a member lags behind the leader, and never a negative lag', () => {
  const { members } = statusAfter(
    inStatuses(['node002'], { raftAppliedIndex: 12 }),
    inStatuses(['node003'], { raftAppliedIndex: 4 }),
  );
  expect(members.map(({ lag }) => lag)).toEqual([0, 0, 5]);
});

test('the published schema describes every report', () => {
  const validate = new Ajv2020({ strict: false }).compile(publishedSchema('status', [], { playbooks: 'playbooks' }));
  for (const { situation, site, atMs } of allSituations()) {
    validate(JSON.parse(JSON.stringify(statusReport(situation, site, atMs))));
    expect(validate.errors).toBeNull();
  }
  expect(validate({ ...statusAfter(), impact: 'fine' })).toBe(false);
});

describe('the monitoring formats of status', () => {
  test.each([
    [0, 'OK - all is well', all()],
    [1, 'WARNING - clients can read and write; 1 of 3 voters may fail; the schedule', scheduled({ isActive: false })],
    [
      2,
      'CRITICAL - clients can read and write; 1 of 3 voters may fail; the newest snapshot',
      situation => ({ ...situation, backups: { ...situation.backups, unusable: { path: '/a', why: 'it is empty' } } }),
    ],
    [
      3,
      'UNKNOWN - it is unknown whether',
      all(withoutMemberList, unexamined(NODES, { loginProblem: { why: 'no key', fix: 'add one' } })),
    ],
  ])('nagios gets %i and one line: %s', (expected, beginning, change) => {
    const { line, code } = nagiosReport(statusAfter(change));
    expect({ code, line }).toEqual({
      code: expected,
      line: expect.stringMatching(`^ETCD ${beginning}[^|\\n]*(\\| [\\w =]+)?\\n$`),
    });
  });

  test("nagios warns of a fault in the site's defaults, unless the cluster has a finding", () => {
    const warning = 'there is no common input `kep`';
    expect(nagiosReport(statusAfter(all()), warning)).toEqual({ code: 1, line: expect.stringContaining(warning) });
    expect(nagiosReport(statusAfter(alarm('NOSPACE')), warning).code).toBe(2);
  });

  test('prometheus gets the metrics that the manual and its rules name', async () => {
    const text = prometheusText(statusAfter(alarm('NOSPACE')), NOW_MS);
    expect(text).toContain('quorate_service{etcd_cluster="kube-default",state="read-only"} 1\n');
    expect(text).toContain('quorate_findings{etcd_cluster="kube-default",kind="quota-exceeded",severity="error"} 1\n');
    const documented = (await page('reference/output.md')) + (await page('integrations/prometheus-rules.yml'));
    expect(new Set(text.match(/quorate_\w+/g))).toEqual(new Set(documented.match(/quorate_\w+/g)));
  });
});

test.each([[['node003']], [['node002', 'node003']]])(
  'while %j are off, the last line does not advise giving up data or members',
  names => {
    const lines = renderStatus(statusAfter(off(...names)))
      .trimEnd()
      .split('\n');
    expect(lines).toContainEqual(expect.stringMatching(/^Only if .* never comes? back:$/));
    expect(lines.at(-1)).toBe(`do next: bring ${names.join(', ')} back, as described above`);
  },
);

test('the command that status suggests for another cluster includes the inventory and login options', () => {
  const report = statusAfter(facts({ otherClusters: ['events'] }));
  expect(renderStatus(report, undefined, false, 80, { inventory: 'hosts.ini', login: ['--become'] })).toContain(
    'another etcd cluster: quorate status -i hosts.ini --become --etcd-cluster events\n',
  );
});
