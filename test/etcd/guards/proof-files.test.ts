// Which files of a member the proof watches, and which changes of them count as harm.
import { describe, expect, test } from 'vitest';
import type { Probe } from '../../../src/core/host.ts';
import type { Measurement } from '../../../src/core/survey/checks.ts';
import { INSPECT_START } from '../../../src/host/scripts/inspections.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { setLogin } from '../../support/cluster-events.ts';
import { ask, type Event, guard, type Scene } from './in-memory.ts';

const configured =
  (flags: Readonly<Record<string, string>>): Event =>
  cluster =>
    setFlags(cluster.machine('node003'), flags);

describe('the files that etcd reads', () => {
  const filesIn = async (scene: Scene) => (await ask(scene, host => guard.filesOfEtcd(host.peer('node003')))).value;
  const DROP_IN = '/usr/lib/systemd/system/etcd.service.d/site.conf';
  const withDropIn: Event = cluster => {
    const machine = cluster.machine('node003');
    machine.disk.writeText(DROP_IN, '[Service]\nEnvironmentFile=-/etc/etcd/optional.env\n');
    machine.reloadUnits();
  };

  test('include a drop-in, and an optional file of settings that does not exist yet', async () => {
    expect(await filesIn({ events: [withDropIn] })).toEqual(
      expect.arrayContaining([DROP_IN, '/etc/etcd/optional.env']),
    );
  });

  test('do not include the log that it writes', async () => {
    const files = await filesIn({ events: [configured({ 'log-outputs': '/var/log/etcd.log' })] });
    expect(files).toContain('/usr/bin/etcd');
    expect(files).not.toContain('/var/log/etcd.log');
  });

  test('are known for a member that no unit of the platform starts', async () => {
    expect(await filesIn({ cluster: { platform: 'external' } })).toContain('/var/lib/etcd/member');
  });

  test('are unknown if the login may read only some of the settings', async () => {
    expect(await filesIn({ events: [cluster => setLogin(cluster, 'node003', 'unprivileged')] })).toBeUndefined();
  });
});

async function resultsOf(scene: Scene, view = (probe: Probe) => probe) {
  const { value = [] } = await ask(scene, async host => guard.examineStart?.(view(host.peer('node003'))));
  return Object.fromEntries(value.map(({ kind, result }) => [kind, result]));
}

describe('a member whose open database is not where its settings expect it', () => {
  /** The in-memory hosts do not notice a moved file, so this adds the finding to their answer. */
  const withMovedDatabase = (probe: Probe): Probe => ({
    ...probe,
    async read(command) {
      const out = await probe.read(command);
      if (command.argv[2] !== INSPECT_START) return out;
      return { ...out, stdout: `displaced=/srv/old/member/snap/db\n${out.stdout}` };
    },
  });

  test.each<[string, Readonly<Record<string, string>>, Measurement['result']]>([
    ['has lost its data if the settings are the same', {}, 'failed'],
    ['has not lost them if the settings name a new data directory', { 'data-dir': '/srv/new' }, 'passed'],
    ['has not lost them if the settings name a new directory for the log', { 'wal-dir': '/srv/wal' }, 'passed'],
    [
      'has not lost them if the settings name a new data directory and keep the log in place',
      { 'data-dir': '/srv/new', 'wal-dir': '/var/lib/etcd/member/wal' },
      'passed',
    ],
  ])('%s', async (_, flags, data) => {
    expect(await resultsOf({ events: [configured(flags)] }, withMovedDatabase)).toEqual({ data, starts: 'failed' });
  });
});

test('a static pod counts as able to start again while its kubelet is stopped', async () => {
  const events: Event[] = [cluster => cluster.machine('node003').stop('kubelet.service')];
  expect(await resultsOf({ cluster: { platform: 'kubeadm' }, events })).toEqual({ data: 'passed', starts: 'passed' });
});

test('a member would not start again once systemd has forgotten its deleted unit', async () => {
  const withoutUnit: Event = cluster => {
    const machine = cluster.machine('node003');
    machine.disk.remove(machine.unit('etcd.service')?.path ?? '');
    machine.reloadUnits();
  };
  expect(await resultsOf({ events: [withoutUnit] })).toEqual({ data: 'passed', starts: 'failed' });
});
