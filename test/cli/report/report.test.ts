import { globSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { markdownReport } from '../../../src/cli/report/markdown.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { site } from '../../support/cli.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { extendedWithKill, reportFrom, reportFullOf } from './runs.ts';

describe('a run that was killed and resumed', async () => {
  const { killed, all } = await extendedWithKill();
  const report = reportFrom(all);

  test('gets a report that shows the growth from one voter to three, and the restart that interrupts the quorum', () => {
    const { members, states } = report.membership;
    expect(members).toEqual(['node001', 'node002', 'node003']);
    expect(states[0]).toMatchObject({ members: ['leader', 'absent', 'absent'], faultTolerance: 0 });
    expect(states.at(-1)).toMatchObject({ faultTolerance: 1, isExpected: false });
    expect(states.find(({ faultTolerance }) => faultTolerance < 0)).toMatchObject({
      members: ['restarts', 'not started', 'absent'],
      isExpected: true,
    });
    expect(states.map(({ caption }) => caption)).toContain('node003 is promoted');
  });

  test("gets a report that identifies the restarted member even if its name differs from its host's", () => {
    const renamed = JSON.parse(JSON.stringify(all).replaceAll('"name":"node001"', '"name":"etcd-a"'));
    const inventory = { origin: '', hosts: [{ name: 'node001', address: '10.141.0.1' }], groups: {} };
    const { members, states } = reportFrom(renamed, { inventory }).membership;
    expect([members[0], states.find(({ isExpected }) => isExpected)?.members[0]]).toEqual(['etcd-a', 'restarts']);
  });

  test('gets a report that lists the interrupted change once, with its verdict and its command', () => {
    const adding = report.changes.filter(({ commands }) => commands.some(it => it.command.includes('add node002')));
    expect(adding).toMatchObject([{ outcome: 'made, as the resume found', verdicts: [{ kind: 'safe' }] }]);
  });

  test('tells of the kill and the resume', () => {
    const interruptions = report.timeline.filter(({ kind }) => kind === 'interruption');
    expect(interruptions.map(({ title }) => title.slice(0, 6))).toEqual(['Killed', 'Resume']);
  });

  test('has a timeline from its start to its outcome', () => {
    expect([report.timeline[0].title, report.timeline.at(-1).title]).toEqual(['Started', 'Ended: done']);
  });

  test('gets a report that gives no outcome for the interrupted change before the resume', () => {
    const { outcome, changes, facts } = reportFrom(killed);
    expect([outcome, changes.at(-1)?.outcome]).toEqual(['killed', 'interrupted, outcome unknown']);
    expect(facts.map(({ label }) => label)).toEqual(expect.arrayContaining(['Last record', 'Members last seen']));
  });

  test('gets a report with the checksum of each snapshot', () => {
    expect(report.snapshots[0]).toMatchObject({ use: 'taken', sha256: expect.stringMatching(/^[0-9a-f]{64}$/) });
  });
});

test("the report does not count moving a removed member's data aside as an outage", async () => {
  const { events } = await runOn(await memoryCluster({ voters: 3 }), 'migrate-member', {
    from: 'node003',
    to: 'node004',
  });
  expect(reportFrom(events).membership.states.at(-1)?.caption).toBe('node003 is removed');
});

describe('stopping the only voter', () => {
  const STOP = '- hosts: node001\n  tasks:\n    - systemd_service: { name: etcd, state: stopped }\n';
  const reportWith = async (allow: readonly string[]) =>
    reportFrom((await runOn(await memoryCluster({ voters: 1 }), STOP, {}, { allow })).events);

  test('is reported as refused', async () => {
    expect(await reportWith([])).toMatchObject({ outcome: 'refused', changes: [], decisions: [{ kind: 'refusal' }] });
  });

  test('is reported as an override if --allow was given', async () => {
    const { decisions } = await reportWith(['quorum-lost']);
    expect(decisions).toMatchObject([{ kind: 'override', text: expect.stringContaining('--allow quorum-lost') }]);
  });
});

test('the report omits the command of a task with no_log', async () => {
  const playbook =
    '- hosts: headnode\n  tasks:\n    - etcd_snapshot: { directory: /cm/shared/backup }\n      no_log: true\n';
  const { events } = await runOn(await memoryCluster({ voters: 3 }), playbook);
  expect(reportFrom(events).changes).toMatchObject([{ commands: [], outcome: 'made' }]);
});

test('the Markdown report escapes text that would form a link, tag, cell or heading', async () => {
  const text = markdownReport(await reportFullOf('[a](b) <img> | *c* `d`\n# e'));
  expect(text).toContain('\\[a\\](b) \\<img\\> \\| \\*c\\* \\`d\\`');
  expect(text).not.toMatch(/\[a\]|<img>|\*c\*|`d`|^\\?# e/m);
});

test('`quorate report` refuses to write HTML to a file named .pdf', async () => {
  const here = await site({});
  try {
    const { exitCode, stderr } = await here.quorate('report', 'last', '--output', 'CHG-1.pdf');
    expect(exitCode).toBe(2);
    expect(stderr).toContain('quorate report last --output CHG-1.html; a browser prints that page as PDF');
  } finally {
    await here.remove();
  }
});

test.each(globSync('test/compatibility/fixtures/stored/journal/{2,13}-*.jsonl'))(
  '`quorate report` renders the released journal %s as HTML and Markdown',
  async path => {
    const journal = readFileSync(path, 'utf8');
    const here = await site({ 'state/runs/old/journal.jsonl': journal });
    try {
      expect((await here.quorate('report', 'last', '--output', 'report.html')).exitCode).toBe(0);
      const page = readFileSync(`${here.folder}/report.html`, 'utf8');
      const { stdout } = await here.quorate('report', 'old');
      expect(page).toMatch(/^<!doctype html>/);
      expect(stdout).toMatch(/^## /);
      for (const text of [page, stdout]) {
        expect(text).not.toMatch(/undefined|NaN|\[object/);
        for (const [, sha256 = ''] of journal.matchAll(/"sha256":"(\w+)"/g)) expect(text).toContain(sha256);
      }
      expect(await here.quorate('report', 'old', '--output', 'no/such/folder')).toMatchObject({
        exitCode: 4,
        stderr: "quorate: no/such/folder can't be written: its folder does not exist",
      });
      expect((await here.quorate('report', 'old', '--output', '.')).stderr).toContain('it is a folder');
    } finally {
      await here.remove();
    }
  },
);
