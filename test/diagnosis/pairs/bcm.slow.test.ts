import { full } from '../../support/full.ts';
import { testFaultsOn } from './pairs.ts';

testFaultsOn('bcm', { allPairs: full });
