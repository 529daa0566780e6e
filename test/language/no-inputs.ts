import type { Json } from '../../src/core/value.ts';
import type { Inputs } from '../../src/language/analysis/inputs.ts';

/** The inputs of a run without `-e`. */
export const noInputs: Inputs = { source: { name: '-e', text: '' }, values: {} satisfies Record<string, Json> };
