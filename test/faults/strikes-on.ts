import type { PlatformName } from '../../src/core/cluster.ts';
import type { Fault } from '../../src/stage/faults.ts';
import { MANAGED } from '../../src/stage/stage.ts';

export const strikesOn = ({ platforms = MANAGED }: Pick<Fault, 'platforms'>, platform: PlatformName): boolean =>
  platforms.includes(platform);
