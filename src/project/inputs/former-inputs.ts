import { withoutFormerInputs } from '../../compatibility/inputs.ts';
import type { Outcome } from '../../core/diagnostic.ts';
import type { Io } from '../../io/io.ts';
import { playbookPath } from '../../io/playbook-paths.ts';
import type { Inputs } from '../../language/analysis/inputs.ts';
import { portablePath } from '../run/run-origin.ts';
import { readInputs } from './inputs.ts';

/**
 * Reads `-e` for a playbook. Inputs that only an earlier release of a shipped playbook had are left out, with a note.
 */
export async function readInputsFor(io: Io, playbook: string, given: readonly string[]): Promise<Outcome<Inputs>> {
  const inputs = await readInputs(io, given);
  const shipped = /^playbooks\/(.+)\.yml$/.exec(portablePath(io, playbookPath(io, playbook)))?.[1];
  if (!inputs.value || shipped === undefined) return inputs;
  const { values, notices } = withoutFormerInputs(shipped, inputs.value.values);
  for (const notice of notices) io.err.write(`note: ${notice}\n`);
  return { ...inputs, value: { ...inputs.value, values } };
}
