// Whether and when CMDaemon restarts an etcd whose unit has changed. The site's answers to the open questions decide.
import type { SiteTraits } from '../../site/traits.ts';
import type { UnitDifference } from './etcd-unit.ts';

/** Returns the seconds from the commit to the restart, or undefined if only the unit is rewritten. */
export function restartDelayS(difference: UnitDifference, site: SiteTraits): number | undefined {
  switch (difference) {
    case 'none':
      return undefined;
    case 'own-flags':
      return 1;
    case 'joined':
      if (site.includes('move-restarts-none')) return undefined;
      return site.includes('move-restarts-late') ? 30 : 1;
    case 'peers-grew':
      if (site.includes('addition-restarts-none')) return undefined;
      return site.includes('addition-restarts-late') ? 30 : 3;
    case 'peers-shrank':
      if (site.includes('removal-restarts-at-once')) return 1;
      if (site.includes('removal-restarts')) return 10;
      return site.includes('removal-restarts-late') ? 30 : undefined;
  }
}
