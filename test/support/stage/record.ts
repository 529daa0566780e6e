// Stages each fault and incident on one practice cluster, and keeps what `quorate status --record` writes there.
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { beforeAll, expect, test } from 'vitest';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import { untilServing } from '../../../src/stage/by-hand.ts';
import { strikesOn } from '../../../src/stage/faults.ts';
import { type LabStage, labStage } from '../../../src/stage/lab/lab-stage.ts';
import { recordingPath } from '../../diagnosis/recordings.ts';
import { incidents } from '../incidents.ts';
import { describeOnLab, succeeded, withLab } from '../lab.ts';
import { labFaults } from './lab-faults.ts';
import { type Scene, type Site, scenes } from './scenes.ts';

const THREE = ['--nodes', '4', '--members', '3'];
const SITES: Record<Site, readonly string[]> = {
  'BCM 9': THREE,
  'BCM 11': [...THREE, '--bcm', '11', '--etcd', '3.5'],
  'one member': ['--nodes', '3', '--members', '1'],
  systemd: [...THREE, '--platform', 'systemd', '--etcd', '3.5'],
  kubeadm: [...THREE, '--platform', 'kubeadm'],
};

/** A control plane takes long to set up, so it gets only the faults that look most different there. */
const UNDER_KUBEADM = ['stopped', 'with a damaged log', 'off', 'with a forgotten learner', 'removed'];

const ofFaults = Object.entries(labFaults).map(([name, fault], index): Scene => {
  const units = (['bcm', 'systemd'] as const).filter(platform => strikesOn(fault, platform));
  const platform = UNDER_KUBEADM.includes(name) ? 'kubeadm' : (units[index % units.length] ?? 'kubeadm');
  const site = platform === 'bcm' ? 'BCM 9' : platform;
  return { site, name: `a member ${name}`, arrange: stage => fault.strike(stage, 'node002') };
});

const ALL: readonly Scene[] = [
  ...(['BCM 9', 'BCM 11', 'systemd', 'kubeadm'] as const).map(
    (site): Scene => ({ site, name: `healthy under ${site}`, isHealthy: true, arrange: async () => {} }),
  ),
  ...scenes,
  ...ofFaults,
  ...incidents.map(({ site, name, isHealthy, comesAbout }) => ({ site, name, isHealthy, arrange: comesAbout })),
];

async function record(stage: LabStage): Promise<{ text: string; report: StatusReport }> {
  await stage.exec('headnode', ['quorate', 'status', '--record', '/root/recording']);
  const text = await stage.sh('headnode', 'cat /root/recording; rm /root/recording');
  return { text, report: JSON.parse(text).report };
}

/** These findings only say that the fault has not had its full effect yet. */
const PASSING = ['etcd-starting', 'node-starting', 'api-server-starting'];

const AN_ERROR = expect.objectContaining({ severity: 'error' });

export function describeRecordings(site: Site): void {
  const wanted = ALL.filter(scene => scene.site === site && !existsSync(recordingPath(scene.name)));
  if (wanted.length === 0) return void test.skip(`everything on ${site} is recorded; delete a file to make it again`);
  describeOnLab(`recordings on ${site}`, () => {
    const lab = withLab(`record-${site.toLowerCase().replace(' ', '-')}`, ...SITES[site]);
    beforeAll(async () => {
      expect(await (await labStage(lab)).run('snapshot')).toMatchObject({ exitCode: 0 });
      succeeded(await lab.lab('checkpoint', 'base'));
    });
    let isFirst = true;
    for (const { name, isHealthy, arrange } of wanted)
      test(name, async () => {
        if (!isFirst) succeeded(await lab.lab('restore', 'base'));
        isFirst = false;
        const stage = await labStage(lab);
        // A cut lies outside the hosts, so it outlasts their restore.
        await stage.lab.lab('fault', 'heal', 'node002');
        await untilServing(stage, stage.members);
        await stage.startWriting();
        await expect.poll(async () => (await stage.status()).causes, { timeout: 120_000 }).not.toContainEqual(AN_ERROR);
        await arrange(stage);
        let recorded = { text: '' };
        const showsFault = async (): Promise<boolean> => {
          const { text, report } = await record(stage);
          recorded = { text };
          const isTelling = ({ kind }) =>
            !stage.noise.includes(kind) || name.includes('slow') || name.includes('stalls');
          return isHealthy === true || report.causes.some(one => isTelling(one) && !PASSING.includes(one.kind));
        };
        await expect.poll(showsFault, { timeout: 120_000, interval: 2000 }).toBe(true);
        await writeFile(recordingPath(name), gzipSync(recorded.text, { level: 9 }));
      });
  });
}
