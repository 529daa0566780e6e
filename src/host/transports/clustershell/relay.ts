import { readFileSync } from 'node:fs';
import { type Driver, loaderOf } from '../driver.ts';
import { quote } from '../quote.ts';

/**
 * The program that runs on each host behind a gateway, with its comments stripped. Its protocol is described in
 * `relay.sh`.
 */
const RELAY = readFileSync(new URL('./relay.sh', import.meta.url), 'utf8').replace(/^ *#.*\n/gm, '');

/**
 * Returns the command and initial stdin with which ClusterShell starts the relay on each host. The relay starts the
 * driver with `command`.
 */
export function relay({ text }: Driver, command: string): { readonly command: string; readonly input: string } {
  const program = `size=${Buffer.byteLength(text)}; command=${quote(command)}\n${RELAY}`;
  return { command: `exec sh -c '${loaderOf(program)}'`, input: program + text };
}
