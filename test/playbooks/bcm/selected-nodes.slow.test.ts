// The guard asks BCM which nodes a command selects, and refuses only for what that shows.
import { expect, test } from 'vitest';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said } from '../maintenance/watch.ts';
import { cmsh, OVERLAY, playOf, siteWithGpuNodes } from './own-commands.ts';

async function planOf(script: string, cluster?) {
  const run = await runOn(cluster ?? (await siteWithGpuNodes()), playOf([cmsh(script)]), {}, { check: true });
  const risks = run.events.flatMap(({ type, verdict }) => (type === 'judged' ? verdict.risk : []));
  return {
    refusal: said(run),
    effects: risks.map(({ effect, hosts }) => `${effect} ${hosts}`),
    commands: run.commands,
  };
}

test.each([
  'device; reboot -c gpu',
  'device; power off --category gpu',
  'device; foreach -c gpu (reboot)',
  'device; reboot -l login',
  'device; reboot -i -c gpu -l etcd::host',
  'device; pexec -c gpu systemctl stop etcd',
  'category; use gpu; set installmode FULL; commit; device; reboot -c gpu',
  'category; use gpu; roles; unassign etcd::host; commit',
  'device; use node004; fsmounts; remove /scratch; commit',
  'device; use node001; unheard-of; remove scratch; commit',
  `${OVERLAY}; append nodes node001; commit`,
  `${OVERLAY}; set nodes node001..node003; commit`,
])('`%s` affects no member, and logs in to no other node', async script => {
  const { refusal, effects, commands } = await planOf(script);
  expect([refusal, effects]).toEqual(['', []]);
  expect(commands.filter(command => /^node00[45]:/.test(command))).toEqual([]);
});

test.each([
  ['device; reboot -c default', 'restart node001,node002,node003', 'no-snapshot'],
  ['device; reboot -c gpu,default', 'restart node001,node002,node003', 'no-snapshot'],
  ['device; power off -l etcd::host', 'stop node001,node002,node003', 'quorum-lost'],
  ['device; shutdown -e kube-default-etcd', 'stop node001,node002,node003', 'quorum-lost'],
  ['device; pexec -c default systemctl stop etcd', 'stop node001,node002,node003', 'quorum-lost'],
  [`${OVERLAY}; set nodes node001; commit`, 'stop node002,node003', 'quorum-lost'],
  [`${OVERLAY}; append categories gpu; commit`, 'restart node001,node002,node003', 'no-snapshot'],
  [
    'category; use default; set installmode FULL; commit; device; reboot -n node002,node003',
    'wipe node002,node003',
    'quorum-lost',
  ],
])('`%s` is refused for the members that it selects', async (script, effect, risk) => {
  const { refusal, effects } = await planOf(script);
  expect(effects).toEqual([effect]);
  expect(refusal).toContain(risk);
  expect(refusal).not.toContain('cannot tell');
});

test('the reinstallation of the only member is a wipe', async () => {
  const cluster = await siteWithGpuNodes(1, { voters: 1 });
  const { refusal, effects } = await planOf('device; use node001; set nextinstallmode FULL; commit; reboot', cluster);
  expect([effects, refusal]).toEqual([['wipe node001'], expect.stringContaining('quorum-lost')]);
});

test.each([
  'device; reboot -r rack01',
  'device; power off --status UP',
  'device; set node001 category gpu; commit; reboot -c gpu',
])('the refusal of `%s` says that the nodes are unknown, and how to name them', async script => {
  expect((await planOf(script)).refusal).toMatch(/cannot tell which nodes.*\| .* -n/);
});

test('a role is found although `foreach -l` knows only the roles of devices', async () => {
  const cluster = await siteWithGpuNodes(1, { site: ['foreach-own-roles'] });
  expect((await planOf('device; reboot -l etcd::host', cluster)).effects).toEqual(['restart node001,node002,node003']);
});

test('the inventory says which nodes a group has if cmsh cannot', async () => {
  const cluster = await siteWithGpuNodes();
  const { platform } = cluster;
  const inventory = () => {
    const known = platform.inventory(cluster);
    return { ...known, groups: new Map([...known.groups, ['rack02', ['node004', 'node005']]]) };
  };
  Object.assign(cluster, { platform: { ...platform, inventory } });
  expect(await planOf('device; reboot -r rack02', cluster)).toMatchObject({ refusal: '', effects: [] });
});
