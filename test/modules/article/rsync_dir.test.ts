import { describe, expect, test } from 'vitest';
import type { Host, Progress } from '../../../src/core/host.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { rsyncDir } from '../../../src/modules/rsync_dir/rsync_dir.ts';
import { cases } from '../../cases/modules/rsync_dir.ts';
import { COPY, SPOOL } from '../../support/member-copy.ts';
import { EXPLICIT_ACCESS, EXPLICIT_ETCDCTL, type ModuleRun, testRuns, VERSIONED_MODULE } from './memory-run.ts';
import { testParameters } from './parameters.ts';
import { argumentsFor, caseNamed, withDefaults } from './scripted.ts';

const backUp = { src: SPOOL, dest: COPY, marker: 'write' };
const putBack = { src: COPY, dest: SPOOL, marker: 'check' };
const node003 = (cluster: MemoryCluster) => cluster.machine('node003');
const stopMember = (cluster: MemoryCluster) => cluster.platform.stop(cluster, node003(cluster));

const runs: readonly ModuleRun[] = [
  ...[true, false].map(
    (deletes): ModuleRun => ({
      name: `${deletes ? 'deletes' : 'keeps'} a file that only the destination has, with \`delete: ${deletes}\``,
      cluster: { voters: 1, platform: 'systemd' },
      prepare(cluster) {
        for (const path of ['/srv/from/a', '/srv/to/a', '/srv/to/b']) node003(cluster).disk.writeText(path, path);
      },
      on: 'node003',
      params: { src: '/srv/from', dest: '/srv/to', delete: deletes },
      verify({ cluster }) {
        const { disk } = node003(cluster);
        expect([disk.text('/srv/to/a'), disk.names('/srv/to')]).toEqual(['/srv/from/a', deletes ? ['a'] : ['a', 'b']]);
      },
    }),
  ),
  {
    name: 'saves a write-ahead log from a directory of its own as `member/wal` of the copy',
    async prepare(cluster) {
      await stopMember(cluster);
      node003(cluster).disk.move(`${SPOOL}/member/wal`, '/tmp/wal');
      node003(cluster).disk.writeText(`${SPOOL}/member/wal/outdated.wal`, 'left by an earlier setting');
    },
    on: 'node003',
    params: { ...backUp, wal_dir: '/tmp/wal', unless_active: 'etcd.service' },
    verify({ cluster, run, task }) {
      const { disk } = node003(cluster);
      expect(disk.names(`${COPY}/member/wal`)).toEqual(disk.names('/tmp/wal'));
      expect(task?.result).toMatchObject({ member_id: expect.stringMatching(/^\w+$/) });
      expect(run.events.at(-1)).toMatchObject({ outcome: 'done' });
    },
  },
  {
    name: 'verifies a copy with the endpoints, the certificates and the etcdctl that the task names',
    prepare: stopMember,
    on: 'node003',
    after: [{ rsync_dir: backUp }],
    params: { ...putBack, ...EXPLICIT_ACCESS },
    verify({ run, task }) {
      expect(task).toMatchObject({ status: 'ok', result: { stale: '' } });
      expect(run.commands).toContainEqual(expect.stringContaining(`node002: ${EXPLICIT_ETCDCTL}`));
    },
  },
  {
    name: 'leaves a copy unused after a change of the leader, with `on_stale: leave`',
    prepare: stopMember,
    on: 'node003',
    after: [{ rsync_dir: backUp }, { etcd_move_leader: { to: 'node002' } }],
    params: { ...putBack, on_stale: 'leave', environment_module: VERSIONED_MODULE },
    verify: ({ task }) =>
      expect(task).toMatchObject({
        status: 'ok',
        result: { stale: expect.stringContaining('the leader has changed') },
      }),
  },
];

testRuns(rsyncDir, runs);
testParameters(rsyncDir, {
  cases,
  runs,
  notInManualCommands: ['on_stale', 'unless_active', 'environment_module', ...Object.keys(EXPLICIT_ACCESS)],
});

const argumentsOfCase = (name: string) => argumentsFor(rsyncDir, caseNamed(cases, name));

describe('the plan', () => {
  test("lists only the copy of a member's data as a file that must be kept", () => {
    expect(rsyncDir.keeps(backUp, 'node003')).toMatchObject([{ host: 'node003', path: `${COPY}/` }]);
    expect(rsyncDir.keeps(putBack, 'node003')).toEqual([]);
  });

  test('assumes that the destination, its previous copy, its marker and the log change', () => {
    const written = [`${COPY}/`, `${COPY}.previous`, `${COPY}.marker.json`];
    const params = withDefaults(rsyncDir, { ...backUp, dest: `${COPY}/` });
    expect(rsyncDir.writes(params)).toEqual(written);
    expect(rsyncDir.writes({ ...params, wal_dir: '/wal' })).toEqual([...written, '/wal']);
  });

  test('knows that a copy which is going to be restored is not stale', async () => {
    const restore = argumentsOfCase('restores the copy of a member if it has all that the leader expects');
    expect(await rsyncDir.observe(...restore)).toMatchObject({ foreseen: { src: COPY, dest: SPOOL, stale: '' } });
  });
});

test("the run's summary lists the copies that the task has made", () => {
  expect(rsyncDir.leaves({ copies: [COPY] }, 'node003')).toEqual([{ host: 'node003', path: COPY }]);
  expect(rsyncDir.leaves({}, 'node003')).toEqual([]);
});

test('the refusal of a stale copy advises a check of the cluster, and then a replacement despite the data', async () => {
  await expect(
    rsyncDir.observe(...argumentsOfCase('refuses to restore the copy of a member: no marker')),
  ).rejects.toMatchObject({
    choices: [{ command: { playbook: 'replace-failed-member' } }, { command: { report: 'status' }, replacesRun: true }],
    hint: expect.stringContaining('despite_data=true'),
  });
});

test('a source in use is compared again if the end of its copy was not seen', async () => {
  const name = 'does not compare a source in use again after it has been copied';
  const [host, params] = argumentsOfCase(name);
  const { state } = await rsyncDir.observe(host, params);
  expect(await rsyncDir.observe(host, params, state)).toMatchObject({ kind: 'differs' });
});

test('a long copy shows the last progress that rsync has printed', async () => {
  const printed = [
    'sending incremental file list\n',
    '              0   0%    0.00kB/s    0:00:00',
    '      1,000,000   5%    1.00MB/s    0:00:19\r     12,000,000  60%    4.00MB/s    0:00:02',
  ];
  const [scripted, params] = argumentsOfCase('does not compare a source in use again after it has been copied');
  const { state } = await rsyncDir.observe(scripted, params);
  const copied = Promise.withResolvers<void>();
  const shown: Progress[] = [];
  const host: Host = {
    ...scripted,
    progress: progress => shown.push(progress),
    run: async argv => {
      if (argv[0] === 'sh') await copied.promise;
      return await scripted.run(argv);
    },
    read: async ({ argv }) => {
      expect(argv.at(-1)).toMatch(/^\/tmp\/quorate-rsync\./);
      if (printed.length === 1) copied.resolve();
      return { code: 0, stdout: printed.shift() ?? '', stderr: '', durationMs: 1 };
    },
  };
  await rsyncDir.apply(host, params, state);
  expect(shown).toEqual([
    { text: `copying ${params.src}: 0 MB` },
    { text: `copying ${params.src}: 12 of 20 MB, 2s left`, fraction: 0.6 },
  ]);
});
