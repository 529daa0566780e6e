import { full } from '../../support/full.ts';
import { testFaultsOn } from './pairs.ts';

testFaultsOn('systemd', { allPairs: full });
