// All pairs of faults on the in-memory cluster. QUORATE_SEED lets them strike other members.
import { test } from 'vitest';
import { leadsToHealth, trialsOf } from '../../diagnosis/pairs.ts';

for (const trial of trialsOf(Number(process.env.QUORATE_SEED ?? 0))) test(trial.title, () => leadsToHealth(trial));
