// Loaded before each unit test, so that fast-check draws the same cases in every run. QUORATE_SEED draws others.
import * as fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env.QUORATE_SEED ?? 20261123) });
