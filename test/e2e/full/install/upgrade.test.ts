// An update in the middle of a run: the last release is built from the history of this repository, and killed while it extends a cluster.
import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import { outputBreaks, unlisted } from '../../../compatibility/breaks.ts';
import { missingFields, RELEASE } from '../../../compatibility/fixtures.ts';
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
    const files = ['dist', 'playbooks', 'package.json'];
    return (await execa('tar', ['-cz', '--exclude=dist/types', ...files], { cwd, encoding: 'base64' })).stdout;
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

/** Installs such an archive beside today's quorate. */
const UNPACK = 'mkdir /opt/old && base64 -d | tar -xz -C /opt/old && ln -s /opt/quorate/node_modules /opt/old/';

const OLD = ['/opt/quorate-node', '/opt/old/dist/quorate.js'];

/** Nobody knows how long its script takes, so the estimate of its time has all fields, including the optional one. */
const OPEN_ENDED = `- hosts: headnode
  tasks:
    - include_procedure: remove-member
      inputs: { node: node003 }
    - shell: echo removed >> /root/log
`;

describeOnLab(`a run that ${RELEASE} began`, () => {
  let archive = '';
  beforeAll(async () => {
    archive = await built(RELEASE);
  });
  const lab = withLab('e2e-upgrade', '--nodes', '3', '--members', '1');
  const json = async (...words: string[]): Promise<object> =>
    JSON.parse((await lab.exec('headnode', ['quorate', ...words, '--json'])).stdout);

  test('is resumed to its end', async () => {
    await lab.must('headnode', ['sh', '-c', UNPACK], archive);
    // As in the fixtures, a later `status` then has remarks on what has changed since this one.
    await lab.exec('headnode', [...OLD, 'status']);
    succeeded(await lab.lab('writer', 'start'));
    const extend = `${OLD.join(' ')} run extend-to-three -e nodes=${NODES.join()} --yes --json`;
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

    expect((await newestRun(lab)).outcome).toBe('done');
  });

  test('plan, status and inventory lack only the JSON fields that the list of breaks names', async () => {
    await lab.must('headnode', ['tee', '/root/open-ended.yml'], OPEN_ENDED);
    const planning = 'QUORATE_STATE_DIR=/root/new-state quorate plan /root/open-ended.yml --json';
    const { runTime } = JSON.parse(await lab.must('headnode', ['sh', '-c', planning]));
    const plan = { ...(await json('plan', 'remove-member', '-e', 'node=node003', '--simulate')), runTime };
    const outputs = { plan, 'status-healthy': await json('status'), inventory: await json('inventory') };
    const missing = Object.entries(outputs).flatMap(([name, output]) => missingFields(name, output));
    expect(unlisted(missing, outputBreaks)).toEqual([]);
  });
});
