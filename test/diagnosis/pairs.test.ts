// A sample: each pair takes half a second. test/e2e/full/pairs.test.ts has them all.
import { test } from 'vitest';
import { leadsToHealth, trialsOf } from './pairs.ts';

const SAMPLE = 50;

for (const trial of trialsOf(0).slice(0, SAMPLE)) test(trial.title, () => leadsToHealth(trial));
