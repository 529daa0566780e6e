// The schedule of snapshots that a release installed on a head node, read by today's script in a real shell.
import { existsSync, readFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parseSchedule } from '../../src/facts/snapshots/schedule.ts';
import { SNAPSHOT_SCHEDULE } from '../../src/host/scripts/snapshot-schedule.ts';
import { fixture, fixturePath, laterReleases, releases } from './releases.ts';

const scheduling = [...releases, ...laterReleases].filter(release =>
  existsSync(fixturePath(release, 'playbooks/schedule-snapshots.yml')),
);

const TODAYS_SCRIPT = readFileSync('playbooks/files/etcd-snapshot', 'utf8');

const formatOf = (script: string) => /^# format: (\d+)$/m.exec(script)?.[1];

async function readSchedule(folder: string, cluster: string) {
  const systemd = "systemctl() { printf 'ActiveState=active\\nResult=success\\n'; }; journalctl() { :; }";
  const script = `${systemd}\n${SNAPSHOT_SCHEDULE.replace(/\/etc\/systemd\/system|\/usr\/local\/sbin/g, '$UNITS')}`;
  const { stdout } = await execa('sh', ['-c', script, 'sh', cluster], { env: { UNITS: folder } });
  return parseSchedule(stdout, cluster);
}

test.each(scheduling)(
  'the schedule of %s is found with its settings, and an outdated script is noticed',
  async release => {
    const schedule = await readSchedule(fixturePath(release, 'stored'), 'kube-default');
    expect(schedule).toMatchObject({ everyHours: 12, keep: 28, directory: '/cm/shared/backup/etcd', isActive: true });
    const isTodays = formatOf(fixture(release, 'stored/etcd-snapshot-kube-default')) === formatOf(TODAYS_SCRIPT);
    expect(schedule?.isOutdated).toBe(isTodays ? undefined : true);
  },
);

test("the schedule of 89a3474f on a member's host is found with its settings", async () => {
  const schedule = await readSchedule(fixturePath('../later-releases/89a3474f', 'stored/systemd/schedule'), 'etcd');
  expect(schedule).toMatchObject({ everyHours: 12, keep: 28, directory: '/var/backups/etcd', isActive: true });
});
