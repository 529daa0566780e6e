// The playbooks that no other chain runs under BCM, and then an update from etcd 3.4 to 3.5 that is killed on the way.

import { expect, test } from 'vitest';
import { LONGEST_GAP_MS, play } from '../../../playbooks/scenario.ts';
import { scenarioFor } from '../../../playbooks/scenarios.ts';
import { withChain } from '../../../support/chain.ts';
import { killAtOutput } from '../../../support/kill-at-output.ts';
import { describeOnLab, programsOfEtcd35, succeeded } from '../../../support/lab.ts';
import { leaderOf, resumeNewest, runPlaybook } from '../../../support/runs.ts';
import { labStage } from '../../../support/stage/lab-stage.ts';

/** Each of their scenarios ends with the same three healthy members. */
const PLAYBOOKS = ['defragment', 'start-member', 'update-peer-url', 'restart-api-server', 'cancel-add', 'raise-quota'];

describeOnLab('routine work under BCM 9', () => {
  const site = ['--profile', 'lax', '--site', 'peer-certificate,https-proxy,noisy-login'];
  const lab = withChain('e2e-playbooks', '--nodes', '4', '--members', '3', '--etcd', '3.4', ...site);
  const versions = async (): Promise<readonly string[]> => {
    const { members } = JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json'])).stdout);
    return members.map(({ version }: { version: string }) => version.replace(/\.\d+$/, ''));
  };

  test.each(PLAYBOOKS)('%s succeeds, and pauses writes no longer than expected', async playbook => {
    const scenario = scenarioFor(playbook, 3);
    const written = await play(await labStage(lab), scenario);
    expect(written.longestGapMs).toBeLessThan(LONGEST_GAP_MS[scenario.gap]);
  });

  test('a node is shut down for a repair and brought back, while a client writes', async () => {
    const stage = await labStage(lab);
    await stage.startWriting();
    const shutdown = await runPlaybook(lab, ['shut-down-member', '-e', 'node=node001', '--note', 'new DIMM']);
    expect(shutdown).toMatchObject({ exitCode: 0, said: '' });
    const { causes, advice } = JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json'])).stdout);
    expect(causes[0].text).toMatch(/^node001 was shut down by root at .* \(new DIMM\);/);
    expect(advice.command).toBe('quorate run start-member -e node=node001');

    const start = ['start-member', '-e', 'node=node001'];
    const impatient = await runPlaybook(lab, [...start, '-e', 'boot_timeout=1']);
    expect(impatient.said).toContain('switch it on yourself');
    const [run] = await Promise.all([runPlaybook(lab, start), stage.bringBack('node001')]);
    expect(run).toMatchObject({ exitCode: 0, said: '' });
    expect(await stage.checkWrites()).toMatchObject({ lost: 0, hashesEqual: true });
  });

  test('update-etcd refuses to run if only some nodes have the new package', async () => {
    succeeded(await lab.lab('install-etcd', '3.5', 'node002'));
    const run = await runPlaybook(lab, ['update-etcd']);
    expect(run).toMatchObject({ exitCode: 4, changes: [] });
    expect(run.said).toContain('cmsh -c "device; imageupdate -w -n node001,node002,node003"');
  });

  test('a flag that the new version has removed is found before any restart', async () => {
    succeeded(await lab.lab('install-etcd', await programsOfEtcd35()));
    const edit = (change: string) =>
      lab.must('node003', [
        'sh',
        '-c',
        `sed -i '${change}' "$(systemctl show -P FragmentPath etcd)" && systemctl daemon-reload`,
      ]);
    await edit('s/ --name=/ --debug=false --name=/');
    const run = await runPlaybook(lab, ['update-etcd']);
    await edit('s/ --debug=false//');
    expect(run).toMatchObject({ exitCode: 4, changes: [] });
    expect(run.said).toContain('flag provided but not defined: -debug');
  });

  test('the update restarts each member once, the leader last, and loses no write', async () => {
    succeeded(await lab.lab('install-etcd', '3.5'));
    succeeded(await lab.lab('writer', 'start'));
    const leader = await leaderOf(lab, 'node001');
    const [first = '', second = ''] = ['node001', 'node002', 'node003'].filter(node => node !== leader);
    const starts = async (node: string): Promise<number> =>
      (await lab.must(node, ['journalctl', '--unit=etcd', '--output=cat'])).match(/^Started etcd/gm).length;
    const before = await Promise.all([first, second, leader].map(starts));
    const out = await killAtOutput(
      lab,
      'quorate run update-etcd -e stable_for=1 --yes --json',
      `"type":"settling".*"name":"Restart etcd on (${first}|${second})`,
    );
    expect(out).toMatch(/^status 137$/m);
    await resumeNewest(lab);
    expect(await versions()).toEqual(['3.5', '3.5', '3.5']);
    expect(await Promise.all([first, second, leader].map(starts))).toEqual(before.map(count => count + 1));
    expect(await runPlaybook(lab, ['update-etcd'])).toMatchObject({ exitCode: 0, changes: [] });
    const written = JSON.parse(succeeded(await lab.lab('writer', 'check', '--json')).stdout);
    expect(written).toMatchObject({ lost: 0, hashesEqual: true });
  });
});
