import type { SiteTraits } from '../../../src/lab/site/traits.ts';

const SLOW_TRAITS: SiteTraits = ['slow-shell', 'slow-cmsh', 'slow-start', 'slow-storage'];

/** A site for each way of being slow, and one that is slow in all of them. */
export const SLOW_SITES: readonly SiteTraits[] = [...SLOW_TRAITS.map(trait => [trait]), SLOW_TRAITS];
