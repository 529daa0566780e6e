import type { PlatformName } from '../../src/core/cluster.ts';
import { MANAGED } from '../../src/stage/stage.ts';
import type { Fault } from './on-any-stage.ts';

export const strikesOn = ({ platforms = MANAGED }: Pick<Fault, 'platforms'>, platform: PlatformName): boolean =>
  platforms.includes(platform);
