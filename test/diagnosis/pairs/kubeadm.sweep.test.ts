import { isWideSweep } from '../../support/sweeps.ts';
import { testFaultsOn } from './pairs.ts';

testFaultsOn('kubeadm', { allPairs: isWideSweep });
