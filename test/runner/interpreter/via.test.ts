// Which requests go through the gateways of ClusterShell, where all hosts behind the same gateway can read them.
import { expect, test } from 'vitest';
import type { Risk } from '../../../src/core/guard.ts';
import type { Host } from '../../../src/core/host.ts';
import { withHostDefaults } from '../../../src/language/inventory/connection-defaults.ts';
import { Mask } from '../../../src/runner/journal/masking/mask.ts';
import { run } from '../../../src/runner/run.ts';
import { actModule, plan, play, promote, task, world } from '../../support/world.ts';

const SECRET = 'hunter2hunter2';

interface Case {
  readonly risks?: readonly Risk[];
  readonly noLog?: boolean;
  readonly send?: (host: Host) => Promise<unknown>;
}

const file = (text: string): Case => ({ send: host => host.writeFile('/f', Buffer.from(text), 0o600) });

test.each<[string, Case]>([
  ['a change without risks', {}],
  ['a command of unknown effect', { risks: [{ kind: 'opaque', command: 'uptime' }] }],
  ['an ordinary file', file('hello')],
])('%s is sent through the ClusterShell gateways', async (_, given) => {
  expect(await routesOf(given)).toEqual(['clustershell']);
});

test.each<[string, Case]>([
  ['a change of the members', { risks: [promote] }],
  ['a change of an overlay', { risks: [{ kind: 'configuration', overlay: 'kube-default-etcd' }] }],
  ['a task with no_log', { noLog: true }],
  ['a secret in an argument', { send: host => host.run(['login', `--password=${SECRET}`]) }],
  ['a secret in the input', { send: host => host.run(['cat'], { input: JSON.stringify({ password: SECRET }) }) }],
  ['a secret in the environment', { send: host => host.run(['env'], { environment: { PASSWORD: SECRET } }) }],
  ['a secret for another host', { send: host => host.peer('node001').run(['echo', SECRET]) }],
  ['a secret in a path', { send: host => host.readFile(`/${SECRET}`) }],
  ['a secret in a file', file(`password: ${SECRET}`)],
  ['a secret in base64', file(btoa(`user:${SECRET}`))],
  ['a private key', file('-----BEGIN OPENSSH PRIVATE KEY-----')],
  ['a large file', file('x'.repeat(2 ** 21))],
])('%s uses a direct connection instead of a gateway', async (_, given) => {
  expect(await routesOf(given)).toEqual(['direct']);
});

async function routesOf({ risks = [], noLog = false, send = host => host.run(['true']) }: Case) {
  const { deps } = world({ options: { yes: true } });
  const mask = new Mask();
  mask.add(SECRET);
  const routes: string[] = [];
  const module = actModule(host => send(host).then(() => ({})), { risks: () => risks });
  const { outcome } = await run(plan(play([task(module, { noLog })])), {
    ...deps,
    mask: value => mask.apply(value),
    inventory: withHostDefaults(deps.inventory, { reached: { via: 'clustershell' }, vars: {} }),
    connect: async (host, signal) => {
      routes.push(host.via ?? 'direct');
      return await deps.connect(host, signal);
    },
  });
  expect(outcome).toBe('done');
  return routes;
}
