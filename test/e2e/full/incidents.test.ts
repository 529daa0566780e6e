// `quorate status` names each incident, and its advice leads to health: judged by plain etcdctl, while a client writes.
import { beforeAll, expect, test } from 'vitest';
import { heal, judge, on } from '../../support/healing.ts';
import { incidents } from '../../support/incidents.ts';
import { describeOnLab, succeeded, withLab } from '../../support/lab.ts';

const SITES = {
  'BCM 9': ['--nodes', '4', '--members', '3'],
  'BCM 11': ['--nodes', '4', '--members', '3', '--bcm', '11', '--etcd', '3.5'],
  'one member': ['--nodes', '3', '--members', '1'],
};

for (const [site, options] of Object.entries(SITES)) {
  describeOnLab(`incidents with ${site}`, () => {
    const lab = withLab(`e2e-incidents-${site.slice(4).trim()}`, ...options);
    beforeAll(async () => void succeeded(await lab.lab('checkpoint', 'base')));
    let isFirst = true;
    for (const incident of incidents.filter(one => one.site === site))
      test(incident.name, async () => {
        if (!isFirst) succeeded(await lab.lab('restore', 'base'));
        isFirst = false;
        succeeded(await lab.lab('writer', 'start'));
        await incident.comesAbout(lab);
        await expect
          .poll(() => on(lab, 'headnode', 'quorate status'), { timeout: 60_000, interval: 2000 })
          .toMatch(incident.says);
        const steps = await heal(lab, [incident.repairs?.(lab) ?? {}]);
        expect(steps.join('\n')).toMatch(incident.steps);
        const { members = ['node001', 'node002', 'node003'], loses } = incident;
        expect(await judge(lab)).toMatchObject({ members, hashesEqual: true, ...(!loses && { lost: 0 }) });
      });
  });
}
