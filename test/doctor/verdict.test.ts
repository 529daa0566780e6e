import { expect, test } from 'vitest';
import { cmshAssumptions } from '../../src/doctor/cmsh.ts';
import { programAssumptions } from '../../src/doctor/programs.ts';
import { examineSite } from '../../src/doctor/report.ts';
import { NO_NODES } from '../../src/platforms/platform.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';

const UNTESTED = [
  '\nWhat CMDaemon does after a commit is untested, because only a real change shows it.',
  'So make your first change with `quorate run … --step`, which asks before each step.\n',
].join('\n');

const checksOfPrograms = programAssumptions.filter(({ text }) => text.startsWith('They have'));

/** Examines a site whose one member has every program and folder except the `missing` one. */
async function examine({ missing = 'nothing', isReachable = true, whyNoInventory = undefined }) {
  const { host } = scriptedHost({ name: 'doctor', params: {}, hosts: { node001: {} }, expect: {} });
  const read = async ({ argv }) => {
    if (!isReachable) throw new Error('Permission denied (publickey)');
    const paths = argv.filter(word => word.startsWith('/') && !word.endsWith(`/${missing}`));
    if (argv[0] === 'printenv') return { code: 0, stdout: '/usr/bin:/usr/sbin\n', stderr: '' };
    return { code: paths.length > 0 ? 0 : 1, stdout: paths.join('\n'), stderr: '' };
  };
  const bcm = whyNoInventory ? NO_NODES : { ...NO_NODES, clusters: new Map([['node001', 'kube-default']]) };
  const report = await examineSite(
    { head: { ...host, read }, bcm, whyNoInventory },
    [],
    [['All', [cmshAssumptions[0], ...checksOfPrograms]]],
  );
  return { ...report, verdict: report.text.split('\n\n').at(-1).replace(UNTESTED, '') };
}

const ALL_JOBS = ['take a snapshot', 'change members', 'reinstall a node']
  .map(job => `No check stands in the way if you want to ${job}.`)
  .join('\n');

test('doctor mentions a systemd journal that is not persistent, without counting it as a fault', async () => {
  const text = expect.stringContaining('node001: only since the last boot');
  const brief = `7 assumptions: 7 as expected, 0 not as expected\n\n${ALL_JOBS}${UNTESTED}`;
  expect(await examine({ missing: 'journal' })).toEqual({ text, brief, unexpected: 0, verdict: ALL_JOBS });
});

test('doctor names a missing program and its package, even if no snapshot, member change or reinstallation needs it', async () => {
  const text = expect.stringContaining('node001: it lacks rsync: install the package rsync');
  expect(await examine({ missing: 'rsync' })).toEqual({ text, brief: text, unexpected: 1, verdict: ALL_JOBS });
});

test('doctor reports that a missing program which blocks member changes also blocks a reinstallation', async () => {
  expect((await examine({ missing: 'chroot' })).verdict.split('\n')).toEqual([
    'No check stands in the way if you want to take a snapshot.',
    'This site cannot change members yet. See above:',
    expect.stringContaining('✖ They have chroot'),
    'This site cannot reinstall a node yet, for the same reason.',
  ]);
});

test('a host that cannot be examined fails the checks with the cause, and leaves the verdict open', async () => {
  const { text, unexpected, verdict } = await examine({ isReachable: false });
  expect(text).toContain('node001: could not be checked: Permission denied (publickey)');
  expect(unexpected).toBe(checksOfPrograms.length);
  expect(verdict.match(/^It is not known whether/gm)).toHaveLength(3);
});

test("without an inventory, doctor shows cmsh's error and reports no operation as possible", async () => {
  const { text, unexpected, verdict } = await examine({
    whyNoInventory: 'cmsh does not list the roles: Not connected!',
  });
  expect(text).toContain('Not connected!');
  expect(unexpected).toBe(1);
  expect(verdict.match(/^This site cannot/gm)).toHaveLength(3);
});
