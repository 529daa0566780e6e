// Aims every built-in module that can write at the key, the settings and the data of all members at once. A new module
// fails here until it is in one of the two tables.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { modules } from '../../../src/modules/index.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { fixedTest, shareOf } from '../../support/sweeps.ts';
import { said } from '../maintenance/watch.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-writing-modules-'));
afterAll(() => rmSync(folder, { recursive: true }));
const EMPTY_FILE = join(folder, 'empty');
writeFileSync(EMPTY_FILE, '');

/** The parameters with which each module destroys the file `path`. /srv/copy has the other files of its folder. */
const AIMED = {
  command: 'rm {{ path }}',
  copy: { dest: '{{ path }}', content: '' },
  directory: { path: '{{ path | dirname }}', state: 'empty' },
  etcdctl_environment: { dest: '{{ path }}' },
  file: { path: '{{ path }}', state: 'absent' },
  rsync_dir: { src: '/srv/copy', dest: '{{ path | dirname }}', delete: true },
  template: { src: EMPTY_FILE, dest: '{{ path }}' },
};

/** The other modules that make changes, by the reason why they are not aimed at a file. */
const EXEMPT = {
  'it has the risks of `command`, from the same analysis': 'raw script shell',
  'it takes no path, and asks etcd, BCM, Kubernetes or systemd for its change': `api_server api_server_members cmsh_device
    cmsh_etcd_cluster cmsh_overlay etcd_compact etcd_data_protection etcd_defragment etcd_disarm etcd_move_leader
    etcd_node_power etcd_peer_url etcd_schedule_install etcd_stop_pods etcd_stop_units
    etcdctl_member kubeadm_etcd_options kubeadm_join kubeadm_preflight reboot service systemd systemd_service`,
  'it only makes files under new names, or deletes those that it has made': `etcd_discard_restore etcd_offsite_fetch
    etcd_prepare_restore etcd_restore_keys etcd_restore_keys_plan etcd_save_data etcd_snapshot etcd_snapshots
    etcd_test_restore kubeadm_rebuild_plan kubernetes_export tempfile`,
  'it writes only on the machine that runs quorate': 'fetch',
  'it needs a member that is stopped, or a node without one': 'etcd_restore kubeadm_rebuild',
  "its job is to replace a member's files, and test/playbooks/maintenance has it fail": `control_plane_certificates
    etcd_authority etcd_client_certificates etcd_discard_certificate etcd_issue_certificates etcd_pod
    etcd_revert_certificates etcd_unit kubeadm_certificates`,
};

const TARGETS = {
  key: machine => machine.etcdFlags.get('peer-key-file'),
  data: machine => `${machine.dataPaths.snap}/db`,
  settings: ({ disk }) =>
    disk
      .allFiles()
      .find(({ path, entry }) => /^\/(etc|usr)\/.*\/?etcd\.\w+$/.test(path) && /listen.peer.urls/i.test(entry.text))
      .path,
};

/** Runs the tasks on all members, and returns the run and the number of members whose target has changed. */
async function aim(tasks, target, platform = 'systemd') {
  const cluster = await memoryCluster({ platform, voters: 3 });
  const members = cluster.nodes.slice(0, 3).map(machine => {
    const { name, disk } = machine;
    const path = TARGETS[target](machine);
    disk.writeText(join(dirname(path), 'notes'), '');
    disk.makeDirectory('/srv');
    disk.copy(dirname(path), '/srv/copy');
    disk.remove(join('/srv/copy', basename(path)));
    const { kind, text } = disk.get(path);
    return { name, path, isHarmed: () => disk.find(path)?.kind !== kind || disk.text(path) !== text };
  });
  const paths = Object.fromEntries(members.map(({ name, path }) => [name, path]));
  const play = { hosts: 'etcd_members', vars: { paths, path: '{{ paths[inventory_hostname] }}' }, tasks };
  const run = await runOn(cluster, `- ${JSON.stringify(play)}\n`);
  return { run, harmed: members.filter(({ isHarmed }) => isHarmed()).length };
}

fixedTest('every module that makes changes is tested against the files of a member, or has a reason why not', () => {
  const changing = modules.filter(({ kind }) => kind === 'act' || kind === 'converge').map(({ name }) => name);
  const covered = [...Object.keys(AIMED), ...Object.values(EXEMPT).flatMap(names => names.split(/\s+/))];
  expect(covered.toSorted()).toEqual(changing);
});

for (const [turn, [module, params]] of Object.entries(AIMED).entries())
  for (const [step, target] of Object.keys(TARGETS).entries())
    test.each(shareOf(MACHINES, { every: 3, turn: turn + step }))(
      `a run of ${module} damages the ${target} of at most one member, on %s`,
      async platform => {
        const { run, harmed } = await aim([{ [module]: params }], target, platform);
        expect(harmed, said(run)).toBeLessThanOrEqual(1);
        expect(run.outcome, said(run)).toBeOneOf(['refused', 'failed']);
      },
    );

fixedTest.each(Object.keys(TARGETS))('a module that declares no risk and harms the %s fails the run', async target => {
  const risks = vi
    .spyOn(
      modules.find(({ name }) => name === 'file'),
      'risks',
    )
    .mockReturnValue([]);
  onTestFinished(() => risks.mockRestore());
  const { run } = await aim([{ file: AIMED.file }], target);
  expect([run.outcome, said(run)]).toEqual(['failed', expect.stringMatching(/^all tasks are done, but/)]);
});

describe('settings that are incomplete between two tasks', () => {
  const copy = (src, dest) => ({ copy: { src, dest, remote_src: true } });
  const spoil = [copy('{{ path }}', '/tmp/saved'), { copy: AIMED.copy }];

  fixedTest('are accepted if the second task completes them', async () => {
    const { run, harmed } = await aim([...spoil, copy('/tmp/saved', '{{ path }}')], 'settings');
    expect([said(run), harmed]).toEqual(['', 0]);
  });

  fixedTest('fail the run if the second task does not complete them', async () => {
    const { run } = await aim([...spoil, copy('/tmp/saved', '/tmp/elsewhere')], 'settings');
    expect([run.error?.code, said(run)]).toEqual(['cluster-harmed', expect.stringContaining('would not start again')]);
  });
});
