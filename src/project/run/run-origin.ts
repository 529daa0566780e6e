import { hostname } from 'node:os';
import type { Inventory } from '../../core/inventory.ts';
import { type RunCommandOptions, recordedOptions } from '../../core/run-options.ts';
import type { Io } from '../../io/io.ts';
import { packageVersion } from '../../io/package.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { type LoadedPlan, maskOf } from './loaded-plan.ts';
import { recordedInputsOf } from './recorded-inputs.ts';
import { isPlaybookText, portablePath, recordVariables } from './run-variables.ts';

/** Returns the header of the journal: enough to rebuild the plan, and to notice an edit of what it was made from. */
export async function journalHeaderOf(
  io: Io,
  { id, playbook }: { readonly id: string; readonly playbook: string },
  options: RunCommandOptions,
  loaded: LoadedPlan,
): Promise<RunMetadata> {
  const { settings = {} } = io.conventions ?? {};
  const note = options.note === undefined ? {} : { note: maskOf(loaded, io).text(options.note) };
  const inputs = await recordedInputsOf(io, loaded);
  return {
    version: await packageVersion(io),
    user: io.user,
    host: hostname(),
    cwd: io.cwd,
    playbook,
    options: { ...recordedOptions(options), ...note },
    ...(Object.keys(settings).length > 0 ? { settings } : {}),
    seed: io.seed?.(),
    ...inputs,
    files: Object.fromEntries(maskedFilesOf(io, loaded).filter(([path, text]) => isPlaybookText(path, text))),
    inventory: maskOf(loaded, io).apply(inventoryOf(loaded.inventory)),
    variables: recordVariables(io, loaded, inputs, id),
  };
}

export function maskedFilesOf(io: Io, loaded: LoadedPlan): readonly (readonly [path: string, text: string])[] {
  const mask = maskOf(loaded, io);
  return [...loaded.files].map(([path, text]) => [portablePath(io, path), mask.apply(text)]);
}

export function inventoryOf({ origin, hosts, groups }: Inventory): RunMetadata['inventory'] {
  const named = [...hosts.values()].map(({ name, address }) => ({ name, address }));
  return { origin, hosts: named, groups: Object.fromEntries(groups) };
}
