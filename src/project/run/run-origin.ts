import { hostname } from 'node:os';
import { relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Inventory } from '../../core/inventory.ts';
import type { Plan } from '../../core/plan.ts';
import { type RunCommandOptions, recordedOptions } from '../../core/run-options.ts';
import type { Json } from '../../core/value.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import type { Io } from '../../io/io.ts';
import { packageVersion } from '../../io/package.ts';
import type { Playbook } from '../../language/analysis/analyze-playbook.ts';
import type { Inputs } from '../../language/analysis/inputs.ts';
import { secretsOfPlan } from '../../runner/interpreter/variables/role-secrets.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { Mask } from '../../runner/journal/masking/mask.ts';
import { inputFilesAmong, overriddenInputs } from './input-files.ts';

/** A plan with everything it was made from. */
export interface LoadedPlan {
  readonly plan: Plan;
  readonly playbook: Playbook;
  readonly inventory: Inventory;
  readonly inputs: Inputs;
  /** The texts of the playbook and all included files, by path. */
  readonly files: ReadonlyMap<string, string>;
}

/** Returns the header of the journal: enough to rebuild the plan, without secrets. */
export async function journalHeaderOf(
  io: Io,
  playbook: string,
  options: RunCommandOptions,
  { plan, inventory, inputs, files }: LoadedPlan,
): Promise<RunMetadata> {
  const mask = maskOf({ plan, inventory }, io);
  const { settings = {} } = io.conventions ?? {};
  const given = Object.entries(inputs.values);
  // Other inputs can contain a secret too, such as a URL with a password.
  const holding = given.filter(([, value]) => !isDeepStrictEqual(mask.apply(value), value)).map(([name]) => name);
  const secret = new Set([...plan.plays.flatMap(play => play.secretParams), ...holding]);
  const written = Object.entries(inputs.written ?? {}).filter(([name]) => !secret.has(name));
  const inputFiles = await inputFilesAmong(io, options.extraVars);
  return {
    version: await packageVersion(io),
    user: io.user,
    host: hostname(),
    cwd: io.cwd,
    playbook,
    options: { ...recordedOptions(options), ...(options.note !== undefined && { note: mask.text(options.note) }) },
    ...(Object.keys(settings).length > 0 ? { settings } : {}),
    seed: io.seed?.(),
    inputs: Object.fromEntries(given.filter(([name]) => !secret.has(name))),
    ...(written.length > 0 ? { writtenInputs: Object.fromEntries(written) } : {}),
    ...(inputFiles.length > 0 && { inputFiles, overridden: await overriddenInputs(io, inputFiles, inputs.values) }),
    secrets: given.map(([name]) => name).filter(name => secret.has(name)),
    files: Object.fromEntries([...files].map(([path, text]) => [portablePath(io, path), mask.apply(text)])),
    inventory: mask.apply(inventoryOf(inventory)),
  };
}

/** Masks the secrets that are known before the run. */
export function maskOf(
  { plan, inventory }: Pick<LoadedPlan, 'plan' | 'inventory'>,
  { vault }: Pick<Io, 'vault'> = {},
): Mask {
  const mask = new Mask();
  vault?.listen(secret => mask.add(secret));
  for (const secret of secretsOfPlan(plan, inventory)) mask.add(secret);
  return mask;
}

/** Returns a path that is valid from any working directory, and for a shipped playbook also on another machine. */
export function portablePath(io: Io, path: string): string {
  const whole = resolve(io.cwd, path);
  const within = relative(io.packageRoot, whole);
  return within.startsWith('playbooks/') ? within : whole;
}

export function inventoryOf({ origin, hosts, groups }: Inventory): RunMetadata['inventory'] {
  const fields = ({
    name,
    address,
    connection,
    user,
    port,
    identityFile,
    vars,
  }: NonNullable<ReturnType<typeof hosts.get>>) => ({
    name,
    address,
    connection,
    ...withoutUndefined({ user, port, identity_file: identityFile }),
    vars: vars satisfies Readonly<Record<string, Json>>,
  });
  return { origin, hosts: [...hosts.values()].map(fields), groups: Object.fromEntries(groups) };
}
