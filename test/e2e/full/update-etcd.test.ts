// An update from etcd 3.4 to 3.5 that is killed on the way.
import { expect, test } from 'vitest';
import { killed } from '../../support/killed.ts';
import { describeOnLab, programsOfEtcd35, succeeded, withLab } from '../../support/lab.ts';
import { leaderOf, newestRun, runPlaybook } from '../../support/runs.ts';

describeOnLab('update-etcd', () => {
  const lab = withLab('e2e-update', '--nodes', '3', '--members', '3', '--etcd', '3.4');
  const versions = async (): Promise<readonly string[]> => {
    const { members } = JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json'])).stdout);
    return members.map(({ version }: { version: string }) => version.replace(/\.\d+$/, ''));
  };

  test('without another version, there is nothing to do', async () => {
    expect(await runPlaybook(lab, ['update-etcd'])).toMatchObject({ exitCode: 0, changes: [] });
  });

  test('a package on some nodes only is refused', async () => {
    succeeded(await lab.lab('install-etcd', '3.5', 'node002'));
    const run = await runPlaybook(lab, ['update-etcd']);
    expect(run).toMatchObject({ exitCode: 4, changes: [] });
    expect(run.said).toContain('cmsh -c "device; imageupdate -w -n node001,node002,node003"');
  });

  test('a folder without programs is refused', async () => {
    const { exitCode, stderr } = await lab.lab('install-etcd', '3.6');
    expect([exitCode, stderr]).toEqual([
      2,
      expect.stringContaining('has no etcd or etcdctl: name 3.4, 3.5, or a folder'),
    ]);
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

  test('each member follows once, the leader last, and no write is lost', async () => {
    succeeded(await lab.lab('install-etcd', '3.5'));
    succeeded(await lab.lab('writer', 'start'));
    const leader = await leaderOf(lab, 'node001');
    const [first = '', second = ''] = ['node001', 'node002', 'node003'].filter(node => node !== leader);
    const out = await killed(
      lab,
      'quorate run update-etcd -e stable_for=1 --yes --json',
      `"type":"settling".*"name":"Restart etcd on (${first}|${second})`,
    );
    expect(out).toMatch(/^status 137$/m);
    succeeded(await lab.exec('headnode', ['quorate', 'resume', (await newestRun(lab)).run, '--yes']));
    expect(await versions()).toEqual(['3.5', '3.5', '3.5']);
    for (const node of [first, second, leader]) {
      const log = await lab.must(node, ['journalctl', '--unit=etcd', '--output=cat']);
      expect(log.match(/^Started etcd/gm), node).toHaveLength(2);
    }
    expect(await runPlaybook(lab, ['update-etcd'])).toMatchObject({ exitCode: 0, changes: [] });
    const written = JSON.parse(succeeded(await lab.lab('writer', 'check', '--json')).stdout);
    expect(written).toMatchObject({ lost: 0, hashesEqual: true });
  });

  test('there is no way back', async () => {
    succeeded(await lab.lab('install-etcd', '3.4'));
    const run = await runPlaybook(lab, ['update-etcd']);
    expect(run).toMatchObject({ exitCode: 4, changes: [] });
    expect(run.said).toMatch(/3\.4\.\d+ is older than 3\.5\.\d+/);
  });
});
