// Without BCM, the advice names nothing of BCM, and no playbook that the platform does not have.
import { expect, test } from 'vitest';
import type { PlatformName } from '../../src/core/cluster.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { after, facts, inUnits, NODES, NOW_MS, stopped } from './edits.ts';
import { allSituations } from './situations.ts';

const ONLY_BCM = /^(platform-down|overlay-emptied|outside-overlay|awaits-restore|node-starting|storage-not-shared)$/;

const siteOn = (platform: PlatformName) => ({
  cluster: { name: 'etcd', platform, group: 'etcd', access: { group: 'etcd' }, isDefault: true },
});

const withoutBcm = ({ nodes, ...situation }) => ({
  ...situation,
  overlay: undefined,
  description: undefined,
  nodes: nodes.map(node => ({ ...node, role: undefined, deviceStatus: undefined })),
});

/** The steps of both plans for every situation, as text. */
function adviceOn(platform: PlatformName): readonly string[] {
  return allSituations().flatMap(({ situation, atMs, kinds }) => {
    if (kinds.some(kind => ONLY_BCM.test(kind))) return [];
    const { plan, fallback } = statusReport(withoutBcm(situation), siteOn(platform), atMs);
    return [...plan, ...(fallback?.plan ?? [])].map(({ action, command, hint }) => [action, command, hint].join(' | '));
  });
}

test.each(['systemd', 'kubeadm', 'local', 'external'] as const)(
  'on %s, the advice of status never mentions BCM',
  platform => {
    expect(adviceOn(platform).filter(step => /BCM|cmsh|configurationoverlay|CMDaemon/.test(step))).toEqual([]);
  },
);

test('without a description, nodes that have no unit are not taken for those of systemd', () => {
  const situation = after(
    stopped('node003'),
    inUnits(NODES, { exists: false, state: 'inactive' }),
    facts({ apiServers: [] }),
  );
  expect(statusReport(withoutBcm(situation), siteOn('systemd'), NOW_MS).causes).toMatchObject([
    { text: 'etcd does not run on node003', hint: 'Check the program that starts it there' },
  ]);
});

test('on the platform external, status advises no playbook that stops or starts members', () => {
  const managing =
    /quorate run (\w+-member|replace-failed-member|extend-to-three|restore-cluster|raise-quota|renew-cert)/;
  expect(adviceOn('systemd').filter(step => managing.test(step))).not.toEqual([]);
  expect(adviceOn('external').filter(step => managing.test(step))).toEqual([]);
});
