import { hasErrors } from '../../core/diagnostic.ts';
import { visibleLine } from '../../core/visible.ts';
import { exit, type Io, printJson } from '../../io/io.ts';
import { printDiagnostics } from '../../io/print-diagnostics.ts';
import { loadInventory } from '../../project/inventory/hosts.ts';
import { withVisibleText } from '../output/text/visible-events.ts';

/** Implements `quorate inventory`: shows the hosts and groups that a run would use. */
export async function inventoryCommand(io: Io, options: { inventory?: string; json?: true }): Promise<number> {
  const { value: inventory, diagnostics } = await loadInventory(io, options.inventory);
  await printDiagnostics(io, diagnostics);
  if (!inventory || hasErrors(diagnostics)) return exit.invalid;
  if (options.json) {
    const { hosts, groups, origin } = inventory;
    // Expressions are shown as written, with the other variables.
    const plain = [...hosts].map(([name, { templates: _, ...host }]) => [name, host] as const);
    const shown = { origin, hosts: Object.fromEntries(plain), groups: Object.fromEntries(groups) };
    printJson(io, shown);
    return exit.done;
  }
  io.out.write(`from ${visibleLine(inventory.origin)}\n`);
  const width = Math.max(...[...inventory.hosts.keys()].map(name => name.length));
  for (const { name, address, connection } of withVisibleText([...inventory.hosts.values()])) {
    io.out.write(`  ${name.padEnd(width)}  ${connection === 'local' ? 'this machine' : address}\n`);
  }
  for (const [group, names] of withVisibleText([...inventory.groups])) io.out.write(`[${group}] ${names.join(' ')}\n`);
  return exit.done;
}
