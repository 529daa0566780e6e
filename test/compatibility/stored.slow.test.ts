// The data that a release stored on a cluster, and the JSON that it printed.
import { describe, expect, test } from 'vitest';
import { planView } from '../../src/cli/output/plan.ts';
import { type StatusReport, statusReport } from '../../src/cli/status/status-report.ts';
import { withBothNames } from '../../src/compatibility/both-names.ts';
import { jsonFields } from '../../src/compatibility/former-names.ts';
import { currentEvent } from '../../src/compatibility/journal.ts';
import { withFormerStatusFields } from '../../src/compatibility/status.ts';
import type { StampedEvent } from '../../src/core/event.ts';
import { readMarker } from '../../src/facts/copy-marker.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import type { Moment } from '../../src/memory-cluster/process.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';
import { after, NOW_MS, spared } from '../diagnosis/edits.ts';
import { saveSnapshot } from '../support/changes-by-hand.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { copyOfPlaybook, fixture, laterReleases, missingFields, releases } from './releases.ts';

const nodes = ['node001', 'node002', 'node003'];

describe.each([...releases, ...laterReleases])('data stored by release %s', release => {
  test('the marker of a backup is read', async () => {
    const text = fixture(release, 'stored/etcd.marker.json');
    const files = { '/copy.marker.json': text };
    const { host } = scriptedHost({ name: '', params: {}, hosts: { node003: { files } }, expect: {} });
    expect(await readMarker(host, '/copy')).toMatchObject(JSON.parse(text));
  });

  test('the record of a restore keeps restore-cluster from restoring again', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    const inputs = { nodes, snapshot: saveSnapshot(cluster) };
    const allow = ['quorum-lost', 'unseen', 'newer-data'];
    await runOn(cluster, copyOfPlaybook(release, 'restore-cluster'), { ...inputs, despite_quorum: true }, { allow });
    const { disk } = cluster.machine('headnode');
    const path = '/cm/shared/backup/etcd/kube-default.restored.json';
    const { cluster_id, sha256, snapshot } = JSON.parse(disk.text(path) ?? '');
    const record = {
      ...JSON.parse(fixture(release, 'stored/kube-default.restored.json')),
      cluster_id,
      sha256,
      snapshot,
    };
    disk.write(path, { kind: 'text', text: JSON.stringify(record) });

    const { outcome, error, commands } = await runOn(cluster, 'restore-cluster', inputs);
    expect({ outcome, error }).toEqual({ outcome: 'done', error: undefined });
    expect(commands.filter(command => command.includes('snapshot restore'))).toEqual([]);
  });
});

// later-releases.slow.test.ts has these tests for the other releases.
describe.each(releases)('runs and JSON of release %s', release => {
  test('a killed extend-to-three resumes to three voters, and adds no member twice', async () => {
    const cluster = await memoryCluster({ voters: 1 });
    const isStart = (moment: Moment): boolean =>
      'event' in moment && moment.event.type === 'changing' && moment.event.where.name.startsWith('6.3 Start');
    const at = (moment: Moment) => (isStart(moment) ? ('kill' as const) : undefined);
    const killed = await runOn(cluster, copyOfPlaybook(release, 'extend-to-three'), { nodes }, { at });

    // etcd derives the ID of a new member from the time, so it differs from that in the journal.
    const idIn = (text: string): string => /"member_id":"(\w+)"[^\n]*"started":false/.exec(text)?.[1] ?? 'none';
    const text = fixture(release, 'runs/extend-killed/journal.jsonl');
    const lines = text.replaceAll(idIn(text), idIn(killed.events.map(it => JSON.stringify(it)).join('\n')));
    const [, ...journal]: StampedEvent[] = JSON.parse(
      JSON.stringify(
        lines
          .trimEnd()
          .split('\n')
          .map(line => currentEvent(JSON.parse(line))),
      ),
    );
    const { outcome, error, commands } = await killed.resume({ journal });
    expect({ outcome, error }).toEqual({ outcome: 'done', error: undefined });
    expect(cluster.healthyVoters.map(({ host }) => host.name)).toEqual(nodes);
    expect(commands.flatMap(command => /member add (\w+)/.exec(command)?.[1] ?? [])).toEqual(['node003']);
  });

  test('status --json still has all fields of that release', () => {
    const lock = { run: 'r', who: 'root', sinceMs: 0, process: 'p', cluster: 'c' };
    const printed = (...edits): object => {
      const found = statusReport({ ...after(...edits), bcmVersion: '9.1' }, {}, NOW_MS);
      const report: StatusReport = { ...found, lock, notes: ['a known bug'] };
      return withFormerStatusFields(report);
    };
    expect(missingFields(release, 'output/status-healthy.json', printed())).toEqual([]);
    expect(missingFields(release, 'output/status-learner.json', printed(spared('node002', 'node003')))).toEqual([]);
  });

  test('plan --json still has all fields of that release', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    const { events } = await runOn(cluster, 'remove-member', { node: 'node003' }, { check: true });
    const view = planView();
    for (const event of events) view.event(event);
    const missing = missingFields(release, 'output/plan.json', withBothNames(view.report(), jsonFields.plan));
    // The command adds these.
    expect(missing.filter(field => !/^\.(simulation|runTime)\./.test(field))).toEqual([]);
  });
});
