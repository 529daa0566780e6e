// The entry point of the practice cluster's `cmha`. It runs as a separate program, so it may use `process`. The layout
// of `cmha status` follows the BCM 11 manual, and the word "passive" in its first line comes from a site's script. The
// output of `makeactive`, and its lack of a prompt, are guesses.
import { hostname } from 'node:os';
import { runScript } from './cmdaemon/remote-shell.ts';
import { headNodesIn, passiveHost, SHARED, STORAGE } from './head-role.ts';
import { STATE_FILE, type State } from './state.ts';
import { openStore } from './store.ts';

const PING_MS = 5_000;
const TAKEOVER_MS = 30_000;
const CHECKS = ['failoverping', 'mysql', 'ping', 'status'] as const;

const store = openStore(STATE_FILE);
process.exitCode = await main(process.argv.slice(2));

async function main([verb, ...rest]: readonly string[]): Promise<number> {
  const state = await store.load();
  if (rest.length === 0 && verb === 'status') return await status(state);
  if (rest.length === 0 && verb === 'makeactive') return await makeActive(state);
  process.stderr.write('Usage: cmha status | makeactive\n');
  return 2;
}

async function status(state: State): Promise<number> {
  const heads = headNodesIn(state);
  const mode = passiveHost(state) === undefined ? 'active master' : 'passive';
  const lines = [`Node Status: running in ${mode} mode`, '', 'Failover status:'];
  if (heads.length < 2) lines.push('No failover is configured');
  const starred = (name: string): string => (name === state.headNode ? `${name}*` : name);
  for (const from of heads.length < 2 ? [] : heads) {
    const to = heads.find(name => name !== from) ?? from;
    const answers = await isUp(from === hostname() ? to : from);
    lines.push(`${starred(from)} -> ${starred(to)}`);
    for (const check of CHECKS) lines.push(`  ${check.padEnd(14)}${answers ? '[  OK  ]' : '[FAILED]'}`);
  }
  process.stdout.write(`${lines.join('\n')}\n`);
  return 0;
}

async function isUp(host: string): Promise<boolean> {
  return (await runScript(undefined, `ping -c 1 -W 1 ${host} > /dev/null`, PING_MS)).status === 0;
}

/** Marks this head node as active in the shared state, and waits until its CMDaemon has taken over. */
async function makeActive(state: State): Promise<number> {
  const own = passiveHost(state);
  if (own === undefined) {
    process.stdout.write('This head node is active already\n');
    return 1;
  }
  await store.update(now => {
    now.headNode = own;
    return true;
  });
  const mounted = `[ ! -d ${STORAGE} ] || until mountpoint -q ${SHARED}; do sleep 0.1; done`;
  const { status: ended } = await runScript(undefined, mounted, TAKEOVER_MS);
  process.stdout.write(ended === 0 ? `${own} is now the active head node\n` : `${own} does not take over\n`);
  return ended === 0 ? 0 : 1;
}
