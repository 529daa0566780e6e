// Runs on the head node of a practice cluster, and creates ConfigMaps until it is stopped: kubernetes-client.ts PREFIX ADDRESS…
// Like a load balancer, it tries the next API server when one fails. It prints the time and the name of each acknowledged object.
import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';

const [prefix, ...addresses] = process.argv.slice(2);
const kubeconfig = readFileSync('/root/.kube/config', 'utf8');
const embedded = (name: string): Buffer =>
  Buffer.from(new RegExp(`${name}-data: (.+)`).exec(kubeconfig)?.[1] ?? '', 'base64');
const agent = new Agent({
  keepAlive: true,
  ca: embedded('certificate-authority'),
  cert: embedded('client-certificate'),
  key: embedded('client-key'),
});

function create(address: string | undefined, name: string): Promise<boolean> {
  const url = `https://${address}:6443/api/v1/namespaces/default/configmaps`;
  const headers = { 'content-type': 'application/json' };
  return new Promise(resolve => {
    request(url, { method: 'POST', agent, headers, signal: AbortSignal.timeout(2000) })
      .on('response', response => resolve(response.resume().statusCode === 201))
      .on('error', () => resolve(false))
      .end(JSON.stringify({ metadata: { name } }));
  });
}

for (let number = 0, failures = 0; ; number += 1) {
  const name = `${prefix}-${number}`;
  if (await create(addresses[failures % addresses.length], name)) console.log(`${Date.now()} ${name}`);
  else failures += 1;
  await sleep(250);
}
