import { isWideSweep } from '../../support/sweeps.ts';
import { testFaultsOn } from './pairs.ts';

testFaultsOn('systemd', { allPairs: isWideSweep });
