// The main job on a site that has all traits, while a client writes. `QUORATE_SITE=11` draws the traits from a seed instead.

import process from 'node:process';
import { expect, test } from 'vitest';
import { releases } from '../../../../src/lab/releases.ts';
import { drawnTraits, readSite, type SiteTraits } from '../../../../src/lab/site/traits.ts';
import { describeOnLab, succeeded, type TestLab, withLab } from '../../../support/lab.ts';
import { cmsh, memberList, runPlaybook } from '../../../support/runs.ts';
import { whileWriting } from '../../../support/systemd-lab.ts';

const SITE = process.env.QUORATE_SITE ?? drawnTraits.join();
const ETCD = '3.5';

/** The administrator's fix for each refusal that is expected on some sites. */
const REMEDIES = [
  {
    trait: 'bare-node',
    says: /node003 lacks the package cm-etcd/,
    apply: async (lab: TestLab) => succeeded(await lab.lab('install-etcd', ETCD, 'node003')),
  },
  {
    trait: 'no-kubeadm-manage',
    says: /has no \S+cm-kubeadm-manage/,
    apply: (lab: TestLab) =>
      lab.must('headnode', [
        'install',
        '-D',
        '/root/cm-kubeadm-manage',
        '/cm/local/apps/cmd/scripts/cm-kubeadm-manage',
      ]),
  },
] as const;

/** Repeats the main job until it succeeds. Each defect of the site must stop it once, before any change. */
async function runPastRefusals(lab: TestLab, site: SiteTraits, words: readonly string[]) {
  const open = new Set(REMEDIES.filter(({ trait }) => site.includes(trait)));
  while (open.size > 0) {
    const { exitCode, changes, said } = await runPlaybook(lab, words);
    const remedy = [...open].find(({ says }) => says.test(said));
    if (!remedy) throw new Error(`not refused for what the site lacks; it ended with ${exitCode}: ${said}`);
    expect({ exitCode, changes }).toEqual({ exitCode: 4, changes: [] });
    await remedy.apply(lab);
    open.delete(remedy);
  }
  return await runPlaybook(lab, words);
}

describeOnLab('BCM 11 with a silent cmsh', () => {
  const site = readSite(SITE, releases['11']);
  const nodes = [site.includes('head-member') ? 'headnode' : 'node001', 'node002', 'node003'];
  const lab = withLab('e2e-site', '--nodes', '3', '--bcm', '11', '--etcd', ETCD, '--profile', 'silent', '--site', SITE);

  test(`one member becomes three with the traits ${site.join(', ')}`, async () => {
    await whileWriting(lab, async () => {
      const run = await runPastRefusals(lab, site, ['extend-to-three', '-e', `nodes=${nodes}`]);
      expect(run).toMatchObject({ exitCode: 0, said: '' });
      if (!site.includes('edited-api-server')) return;
      const edited = site.includes('stacked-control-plane') ? 'node003' : 'node001';
      await lab.must(edited, ['grep', '-r', 'oidc-client-id', '/etc/kubernetes/manifests']);
    });
    expect(await memberList(lab, 'node002')).toEqual(nodes);
    expect(await runPlaybook(lab, ['preflight'])).toMatchObject({ exitCode: 0, said: '' });
    expect(await cmsh(lab, 'device; get node003 datanode')).toMatch(/^yes$/m);
  });
});
