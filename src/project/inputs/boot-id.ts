// A reinstallation names the boot that it replaces, so that the same command never wipes a node twice.
import { basename } from 'node:path';
import { Failure } from '../../core/failure.ts';
import type { Inventory, InventoryHost } from '../../core/inventory.ts';
import type { RunCommandOptions } from '../../core/run-options.ts';
import { earlierRuns } from '../../history/recorded-runs.ts';
import { bootOfUnfinishedReinstallation } from '../../history/reinstallations.ts';
import { stateDirectory } from '../../history/state.ts';
import { canAsk, forConfirmation } from '../../io/ask.ts';
import type { Io } from '../../io/io.ts';
import type { Playbook } from '../../language/analysis/analyze-playbook.ts';
import type { Inputs } from '../../language/analysis/inputs.ts';
import type { EarlierRuns } from '../../runner/recovery/earlier-runs/earlier-run.ts';
import { connector } from '../run/connector.ts';
import { shippedOrCopied } from '../shipped-copies.ts';

/**
 * Adds the input `boot` to a call of `replace-online-member` that a person will confirm. An unfinished reinstallation
 * keeps its ID, because the node may have been wiped already. If the node does not answer, the playbook reports that.
 */
export async function withBootId(
  io: Io,
  inputs: Inputs,
  { playbook, inventory }: { readonly playbook: Playbook; readonly inventory: Inventory },
  options: Pick<RunCommandOptions, 'yes' | 'json'>,
): Promise<Inputs> {
  const { source } = playbook;
  if (basename(source.name) !== 'replace-online-member.yml' || !shippedOrCopied(io)(source)) return inputs;
  const host = inventory.hosts.get(String(inputs.values.node));
  if (!host || inputs.values.boot !== undefined || inputs.isRecorded) return inputs;
  if (options.yes || options.json || !canAsk(forConfirmation(io, options))) return inputs;
  const runs = (): EarlierRuns => earlierRuns(stateDirectory(io));
  const boot = (await bootOfUnfinishedReinstallation(host.name, runs)) ?? (await readBootId(io, host));
  return boot === undefined ? inputs : { ...inputs, values: { ...inputs.values, boot } };
}

async function readBootId(io: Io, host: InventoryHost): Promise<string | undefined> {
  const { stop } = io.catchInterrupts();
  try {
    const connection = await connector(io, `boot-${io.random(4)}`)(host, stop);
    const bytes = await connection.readFile('/proc/sys/kernel/random/boot_id', stop).finally(() => connection.close());
    return bytes && new TextDecoder().decode(bytes).trim();
  } catch (error) {
    if (error instanceof Failure && !stop.aborted) return undefined;
    throw error;
  }
}
