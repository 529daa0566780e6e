// After a recovery by hand, old members return, and a person types whatever `status` advises. QUORATE_SEED draws other scenes.
import { describe, test } from 'vitest';
import { randomFrom, shuffled } from '../../campaigns/random.ts';
import { sweepSize } from '../../support/sweeps.ts';
import { bootScenes, survivesEveryBoot } from './boots.ts';
import { keepsEveryWrite } from './property.ts';
import { scenesOn, titleOf } from './scenes.ts';

/** quorate changes no member of the platform `external`. */
const PLATFORMS = ['bcm', 'systemd', 'kubeadm', 'local'] as const;
const size = sweepSize({ ci: 15, wide: 150, exhaustive: Number.POSITIVE_INFINITY });

const random = randomFrom(Number(process.env.QUORATE_SEED ?? 0));
const samples = PLATFORMS.flatMap(platform => shuffled(scenesOn(platform), random).slice(0, size));

describe('the advice of status loses no write', () => {
  for (const scene of samples) test(titleOf(scene), () => keepsEveryWrite(scene));
});

describe('under BCM, the data survive every boot', () => {
  for (const scene of shuffled(bootScenes(), random).slice(0, size))
    test(Object.values(scene).join(', '), () => survivesEveryBoot(scene));
});
