// The off-site copies that the timer of a release sent, read with the real age and rclone.
import { existsSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { site } from '../support/cli.ts';
import { fixturePath } from './fixtures.ts';

const hasPrograms = ['/usr/bin/age', '/usr/bin/rclone'].every(existsSync) || process.env.CI === 'true';
const folder = fixturePath('stored/offsite');
const remote = 'offsite:remote';

test.runIf(hasPrograms)(
  '`snapshots --remote` lists the off-site copies of a release, and `inspect` opens one',
  async () => {
    const here = await site({ '.config/rclone/rclone.conf': `[offsite]\ntype = alias\nremote = ${folder}\n` });
    onTestFinished(() => here.remove());
    const listed = await here.quorate('snapshots', '--remote', remote, '--json');
    expect(JSON.parse(listed.stdout)).toHaveLength(4);
    const opened = await here.quorate('inspect', remote, '--offsite-key', `${folder}/age.key`, '--scratch-dir', '.');
    expect([opened.exitCode, opened.said]).toEqual([0, expect.stringContaining('revision 5')]);
  },
);
