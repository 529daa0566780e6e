// The schedule of snapshots that a release installed on a head node, read by today's script in a real shell.
import { existsSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parseSchedule } from '../../src/diagnosis/snapshot-schedule.ts';
import { SNAPSHOT_SCHEDULE } from '../../src/host/scripts/snapshot-schedule.ts';
import { fixturePath, laterReleases, releases } from './releases.ts';

const scheduling = [...releases, ...laterReleases].filter(release =>
  existsSync(fixturePath(release, 'playbooks/schedule-snapshots.yml')),
);

test.each(scheduling)(
  'the schedule of %s is found with its settings, and its script is known to be outdated',
  async release => {
    const systemd = "systemctl() { printf 'ActiveState=active\\nResult=success\\n'; }; journalctl() { :; }";
    const script = `${systemd}\n${SNAPSHOT_SCHEDULE.replace(/\/etc\/systemd\/system|\/usr\/local\/sbin/g, '$UNITS')}`;
    const env = { UNITS: fixturePath(release, 'stored') };
    const { stdout } = await execa('sh', ['-c', script, 'sh', 'kube-default'], { env });
    expect(parseSchedule(stdout, 'kube-default')).toMatchObject({
      everyHours: 12,
      keep: 28,
      directory: '/cm/shared/backup/etcd',
      isActive: true,
      isOutdated: true,
    });
  },
);
