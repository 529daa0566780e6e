// The entry point of the practice cluster's CMDaemon. It runs as a separate program, so it may use `process`.

import { mkdirSync } from 'node:fs';
import { after } from '../../core/timer.ts';
import { etcdClusterOf } from '../site/traits.ts';
import { localApiServer } from './cmdaemon/api-server.ts';
import { openAuthority } from './cmdaemon/certificates.ts';
import { CERTIFICATE_DIR } from './cmdaemon/etcd-unit.ts';
import { Reconciler } from './cmdaemon/reconciler.ts';
import { monitor } from './cmdaemon/remote-shell.ts';
import { applySetting, formatSettings } from './cmdaemon/settings.ts';
import { sshNode } from './cmdaemon/ssh-node.ts';
import { becomeActive, passiveHost } from './head-role.ts';
import { controlPlaneHosts, staticApiServers } from './kubernetes/control-plane.ts';
import { sshAccess } from './kubernetes/ssh-access.ts';
import { hasRoles, STATE_FILE } from './state.ts';
import { openStore, type Store } from './store.ts';

const USAGE = `Usage: cmdaemon [--state <file>] [--get | --set <name>=<value> ...]
  without --get or --set it stays and does CMDaemon's work`;

process.exitCode = await main(process.argv.slice(2));

async function main(argv: readonly string[]): Promise<number> {
  let path = STATE_FILE;
  let get = false;
  const assignments: string[] = [];
  const rest = [...argv];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const value = word === '--state' || word === '--set' ? rest.shift() : undefined;
    if (word === '--get') get = true;
    else if (word === '--state' && value !== undefined) path = value;
    else if (word === '--set' && value !== undefined) assignments.push(value);
    else {
      process.stderr.write(`${USAGE}\n`);
      return 2;
    }
  }
  const store = openStore(path);
  if (assignments.length > 0) return change(store, assignments);
  if (get) process.stdout.write(`${formatSettings(await store.load())}\n`);
  else await serve(store);
  return 0;
}

async function change(store: Store, assignments: readonly string[]): Promise<number> {
  let problem: string | undefined;
  await store.update(state => {
    for (const assignment of assignments) problem ??= applySetting(state, assignment);
    return problem === undefined;
  });
  if (problem === undefined) return 0;
  process.stderr.write(`${problem}\n`);
  return 2;
}

/**
 * Runs the daemon until it is stopped by a signal. On the passive head node, it first waits until that node becomes
 * active.
 */
async function serve(store: Store): Promise<void> {
  await becomeActive(store);
  const ending = new AbortController();
  mkdirSync('/run/cmd', { recursive: true, mode: 0o700 });
  const state = await store.update(state => {
    // Reset the device states, which are stale after a restart of CMDaemon.
    for (const device of state.objects.device) device.values.status = device.name === state.headNode ? 'UP' : 'DOWN';
    return true;
  });
  const { objects, headNode, etcdVersion, site } = state;
  const authority = openAuthority(CERTIFICATE_DIR, etcdVersion, site);
  const nodes = objects.device.filter(hasRoles).map(device => sshNode(device.name));
  const clock = {
    now: () => Date.now(),
    after: (delayMs: number, action: () => void) => void after(delayMs, action),
  };
  const head = objects.device.find(device => device.name === headNode);
  const apiServer =
    controlPlaneHosts(state).length > 0
      ? staticApiServers(state, sshAccess(state))
      : localApiServer(authority, { name: headNode, ip: String(head?.values.ip ?? '127.0.0.1') }, site);
  const reconciler = new Reconciler(store, nodes, authority, apiServer, clock);
  const attempt = (work: Promise<void>): void => void work.catch(error => process.stderr.write(`${error}\n`));
  attempt(authority.prepare(etcdClusterOf(site)));
  attempt(reconciler.stateChanged());
  for (const { name } of nodes) monitor(name, news => attempt(reconciler.heard(name, news)), ending.signal);
  const { promise, resolve } = Promise.withResolvers<void>();
  const changed = async (): Promise<void> => {
    // If the other head node has become active, exit. systemd restarts this daemon, which then waits as the passive
    // one.
    if (passiveHost(await store.load()) === undefined) await reconciler.stateChanged();
    else resolve();
  };
  store.watch(() => attempt(changed()), ending.signal);
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => resolve());
  await promise;
  ending.abort();
  process.exit(0);
}
