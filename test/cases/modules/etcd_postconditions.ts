// It needs etcd and its platform together, so test/playbooks/refusals.slow.test.ts tries it on the in-memory cluster.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { siteOf } from '../../support/site-result.ts';
import { cases as ofSite } from './etcd_site.ts';

/** A platform that cannot be queried proves nothing, whatever it reported before. */
export const cases: readonly ModuleCase[] = ofSite
  .filter(({ name }) => name === 'fails if cmsh cannot reach CMDaemon')
  .map(one => ({ ...one, params: { voters: ['node001'], site: siteOf(['node001']) } }));
