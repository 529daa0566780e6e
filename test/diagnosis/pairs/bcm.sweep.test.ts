import { isWideSweep } from '../../support/sweeps.ts';
import { testFaultsOn } from './pairs.ts';

testFaultsOn('bcm', { allPairs: isWideSweep });
