import { hostname } from 'node:os';
import { relative, resolve } from 'node:path';
import type { Inventory } from '../../core/inventory.ts';
import { type RunCommandOptions, recordedOptions } from '../../core/run-options.ts';
import type { Io } from '../../io/io.ts';
import { packageVersion } from '../../io/package.ts';
import { readText } from '../../io/text-file.ts';
import { isVaulted } from '../../language/runtime/vault.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { recordVariables, type Variables } from '../../runner/journal/variable-digests.ts';
import { type LoadedPlan, maskOf } from './loaded-plan.ts';
import { recordedInputsOf } from './recorded-inputs.ts';
import { isPlaybookText, variablesIn } from './run-variables.ts';

/** Returns the header of the journal: enough to rebuild the plan, and to notice an edit of what it was made from. */
export async function journalHeaderOf(
  io: Io,
  { id, playbook }: { readonly id: string; readonly playbook: string },
  options: RunCommandOptions,
  loaded: LoadedPlan,
): Promise<RunMetadata> {
  const { settings = {} } = io.conventions ?? {};
  const note = options.note === undefined ? {} : { note: maskOf(loaded, io).text(options.note) };
  return {
    version: await packageVersion(io),
    user: io.user,
    host: hostname(),
    cwd: io.cwd,
    playbook,
    options: { ...recordedOptions(options), ...note },
    ...(Object.keys(settings).length > 0 ? { settings } : {}),
    seed: io.seed?.(),
    ...(await recordedInputsOf(io, loaded)),
    files: Object.fromEntries(maskedFilesOf(io, loaded).filter(([path, text]) => isPlaybookText(path, text))),
    inventory: maskOf(loaded, io).apply(inventoryOf(loaded.inventory)),
    variables: recordVariables(variablesOf(io, loaded), id),
  };
}

export function maskedFilesOf(io: Io, loaded: LoadedPlan): readonly (readonly [path: string, text: string])[] {
  const mask = maskOf(loaded, io);
  return [...loaded.files].map(([path, text]) => [portablePath(io, path), mask.apply(text)]);
}

export function variablesOf(io: Io, { files, inventory, inputs, playbook }: LoadedPlan): Variables {
  // Each edit of an encrypted file changes the encrypted form of all its values.
  const decrypted = (path: string): string | undefined => {
    const stored = io.vault && readText(io)(path);
    return stored !== undefined && isVaulted(stored) ? io.vault?.peek(stored) : undefined;
  };
  const texts = [...files, ...(inventory.varsFiles ?? [])].map(
    ([path, text]) => [portablePath(io, path), decrypted(path) ?? text] as const,
  );
  // A prompt of a resume gives plain text. That makes no difference only where `params` declares the type.
  const declared = new Set(playbook.plays.flatMap(play => play.params.map(({ name }) => name)));
  const given = Object.entries(inputs.values).map(([name, value]) => {
    if (!declared.has(name)) return [name, inputs.written?.[name] ?? JSON.stringify(value)];
    return [name, typeof value === 'string' ? value : JSON.stringify(value)];
  });
  return variablesIn({ files: texts, hosts: [...inventory.hosts.values()], inputs: Object.fromEntries(given) });
}

/** Returns a path that is valid from any working directory, and for a shipped playbook also on another machine. */
export function portablePath(io: Io, path: string): string {
  const whole = resolve(io.cwd, path);
  const within = relative(io.packageRoot, whole);
  return within.startsWith('playbooks/') ? within : whole;
}

export function inventoryOf({ origin, hosts, groups }: Inventory): RunMetadata['inventory'] {
  const named = [...hosts.values()].map(({ name, address }) => ({ name, address }));
  return { origin, hosts: named, groups: Object.fromEntries(groups) };
}
