// Whatever is typed in whatever state, no command that the run prints as the next one is refused or discards writes.
import { expect, test } from 'vitest';
import { flawsOfNextCommands } from '../../support/memory-cluster/next-commands.ts';
import { sweepSize } from '../../support/sweeps.ts';
import { JOBS, PLATFORMS, STATES, typeInState } from './typed-jobs.ts';

const all = PLATFORMS.flatMap(platform =>
  Object.keys(STATES).flatMap(state => JOBS.map(job => [platform, state, job] as const)),
);
const every = sweepSize({ ci: 37, wide: 7, exhaustive: 1 });

test.each(all.filter((_, at) => at % every === 0))(
  'under %s with %s, no command suggested after %j is refused or discards writes',
  async (platform, state, job) => {
    const { cluster, run, typed } = await typeInState(platform, state, job);
    const flaws = await flawsOfNextCommands(cluster, run, typed);
    expect(flaws, flaws.join('; ')).toEqual([]);
  },
);
