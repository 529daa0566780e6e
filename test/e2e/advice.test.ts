// Each fault of the catalogue strikes a practice cluster, and what `quorate status` says leads back to health, while a client writes.
import { beforeAll, test } from 'vitest';
import { strikesOn } from '../../src/stage/faults.ts';
import { labStage } from '../../src/stage/lab/lab-stage.ts';
import { describeOnLab, full, succeeded, withLab } from '../support/lab.ts';
import { labFaults } from '../support/stage/lab-faults.ts';
import { healsAlone } from '../support/stage/trials.ts';

/** In `.ci/run`. */
const ALWAYS = ['stopped', 'with a wrong certificate'];
/** Without a quorum, 3.5 does not list the members, so the faults that cost the quorum strike both versions. */
const COST_QUORUM = /majority|like all others/;

const CLUSTERS = [
  { platform: 'bcm', members: 3, etcd: '3.5', takes: (name: string) => full || ALWAYS.includes(name) },
  { platform: 'bcm', members: 5, etcd: '3.4', takes: (name: string) => full && COST_QUORUM.test(name) },
  { platform: 'systemd', members: 3, etcd: '3.4', takes: () => full },
] as const;

for (const { platform, members, etcd, takes } of CLUSTERS) {
  const chosen = Object.entries(labFaults).filter(([name, fault]) => takes(name) && strikesOn(fault, platform));
  if (chosen.length === 0) continue;
  describeOnLab(`advice on ${platform}, for ${members} members of etcd ${etcd}`, () => {
    const options = ['--platform', platform, '--nodes', `${members + 1}`, '--members', `${members}`, '--etcd', etcd];
    const lab = withLab(`e2e-advice-${platform}-${members}`, ...options);
    beforeAll(async () => void succeeded(await lab.lab('checkpoint', 'base')));
    let isFirst = true;
    for (const [name, fault] of chosen)
      test(`a member ${name}`, async () => {
        if (!isFirst) succeeded(await lab.lab('restore', 'base'));
        isFirst = false;
        await healsAlone(await labStage(lab), fault);
      });
  });
}
