// An update in the middle of a run: an earlier release is built from the history of this repository, and killed while it extends a cluster.
import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import { missingFields, NEWEST_RELEASE, releases } from '../../../compatibility/releases.ts';
import { mustKillAtOutput } from '../../../support/kill-at-output.ts';
import { describeOnLab, projectRoot, succeeded, withLab } from '../../../support/lab.ts';
import { memberList, newestRun, overlays, serve } from '../../../support/runs.ts';

const NODES = ['node001', 'node002', 'node003'];

/** Returns the files that a release needs to run, as a tar archive in base64. */
async function built(release: string): Promise<string> {
  const cwd = await mkdtemp(join(tmpdir(), 'quorate-release-'));
  try {
    await execa('git', ['archive', release], { cwd: projectRoot }).pipe('tar', ['-x'], { cwd });
    await symlink(join(projectRoot, 'node_modules'), join(cwd, 'node_modules'));
    for (const script of ['generate', 'build']) await execa(process.execPath, [`scripts/${script}.ts`], { cwd });
    const files = ['bin', 'dist', 'playbooks', 'package.json'];
    return (await execa('tar', ['-cz', '--exclude=dist/types', ...files], { cwd, encoding: 'base64' })).stdout;
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

/** Installs such an archive beside today's quorate. */
const UNPACK = 'mkdir /opt/old && base64 -d | tar -xz -C /opt/old && ln -s /opt/quorate/node_modules /opt/old/';

/** Nobody knows how long its script takes, so the estimate of its time has all fields, including the optional one. */
const OPEN_ENDED = `- hosts: headnode
  tasks:
    - include_procedure: remove-member
      inputs: { node: node003 }
    - shell: echo removed >> /root/log
`;

describeOnLab(`a run that ${NEWEST_RELEASE} began`, () => {
  let archive = '';
  beforeAll(async () => {
    archive = await built(NEWEST_RELEASE);
  });
  const lab = withLab('e2e-upgrade', '--nodes', '3', '--members', '1');
  const json = async (...words: string[]): Promise<object> =>
    JSON.parse((await lab.exec('headnode', ['quorate', ...words, '--json'])).stdout);

  test('is resumed to three healthy voters, without a question about the shipped playbooks', async () => {
    await lab.must('headnode', ['sh', '-c', UNPACK], archive);
    // As in the fixtures, a later `status` then has remarks on what has changed since this one.
    await lab.exec('headnode', ['/opt/old/bin/quorate', 'status']);
    succeeded(await lab.lab('writer', 'start'));
    const extend = `/opt/old/bin/quorate run extend-to-three -e nodes=${NODES.join()} --yes --json`;
    await mustKillAtOutput(lab, extend, '"type":"changing".*"name":"[^"]*Move node002');
    await lab.must('headnode', ['rm', '-r', '/opt/old']);

    const { stdout, stderr } = succeeded(await lab.exec('headnode', ['quorate', 'resume', '--yes']));
    expect(stderr).toBe('');
    expect(stdout).toContain('3 voters, 0 learners; quorum 2; fault tolerance 1');
    expect(stdout.split('\n').slice(-8).join('\n')).not.toContain('unknown');
    expect(await memberList(lab, 'node001')).toEqual(NODES);
    expect(await overlays(lab)).toEqual({ members: NODES, learners: [] });
    await serve(lab, NODES);
    const written = JSON.parse((await lab.lab('writer', 'check', '--json')).stdout);
    expect(written).toMatchObject({ lost: 0, hashesEqual: true });

    const { run, outcome } = await newestRun(lab);
    expect(outcome).toBe('done');
    const shown = await lab.must('headnode', ['quorate', 'runs', 'show', run]);
    expect(shown.match(/ changed .* Add node00\d as a learner/g)).toHaveLength(2);
  });

  test('plan, status and inventory still print every JSON field that earlier releases printed', async () => {
    await lab.must('headnode', ['tee', '/root/open-ended.yml'], OPEN_ENDED);
    const planning = 'QUORATE_STATE_DIR=/root/new-state quorate plan /root/open-ended.yml --json';
    const { runTime } = JSON.parse(await lab.must('headnode', ['sh', '-c', planning]));
    const plan = { ...(await json('plan', 'remove-member', '-e', 'node=node003', '--simulate')), runTime };
    const outputs = { plan, 'status-healthy': await json('status'), inventory: await json('inventory') };
    for (const release of [...releases, `../later-releases/${NEWEST_RELEASE}`])
      for (const [name, output] of Object.entries(outputs))
        expect(missingFields(release, `output/${name}.json`, output), `${name} of ${release}`).toEqual([]);
  });
});

const CALLER = `- hosts: headnode
  tasks:
    - shell: echo before >> /root/log
    - include_procedure: add-member
      inputs: { node: node003, even: true, stable_for: 1 }
    - shell: echo after >> /root/log
`;

/** The last release before journal 6. */
const WITH_PROCEDURES = '4a95258d';

describeOnLab(`a playbook that calls a shipped procedure of ${WITH_PROCEDURES}`, () => {
  let archive = '';
  beforeAll(async () => {
    archive = await built(WITH_PROCEDURES);
  });
  const lab = withLab('e2e-upgrade-call', '--nodes', '3', '--members', '1');

  test('is resumed inside the procedure after an update, although the procedure has changed', async () => {
    await lab.must('headnode', ['tee', '/root/caller.yml'], CALLER);
    await lab.must('headnode', ['sh', '-c', UNPACK], archive);
    await lab.must('headnode', [
      'sed',
      '-i',
      's/name: Promote /name: Give a vote to /',
      '/opt/old/playbooks/steps/add-member.yml',
    ]);
    const run = '/opt/old/bin/quorate run /root/caller.yml --yes --json';
    await mustKillAtOutput(lab, run, '"type":"changing".*"name":"Move node003');
    await lab.must('headnode', ['rm', '-r', '/opt/old']);

    const { stdout, stderr } = succeeded(await lab.exec('headnode', ['quorate', 'resume', '--yes']));
    expect(stderr).toBe('');
    expect(stdout).toContain('Give a vote to node003');
    expect(await memberList(lab, 'node001')).toEqual(['node001', 'node003']);
    expect(await lab.must('headnode', ['cat', '/root/log'])).toBe('before\nafter');
  });
});
