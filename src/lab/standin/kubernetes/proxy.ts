// A stand-in for the NGINX that BCM puts in front of the API servers. It passes each connection to the first API server
// that accepts it. It runs as a separate program, so it may use `process`.
import { connect, createServer, type Socket } from 'node:net';
import { after } from '../../../core/timer.ts';
import { PROXY_PORT, SECURE_PORT } from './manifest.ts';

const CONNECT_MS = 1_000;
const hosts = process.argv.slice(2);

createServer(client => {
  client.on('error', () => client.destroy());
  void pass(client);
}).listen(PROXY_PORT);

async function pass(client: Socket): Promise<void> {
  for (const host of hosts) {
    const server = connect({ host, port: SECURE_PORT });
    if (await connects(server)) {
      server.on('error', () => client.destroy());
      client.on('close', () => server.destroy());
      client.pipe(server).pipe(client);
      return;
    }
    server.destroy();
  }
  client.destroy();
}

function connects(socket: Socket): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const cancel = after(CONNECT_MS, () => resolve(false));
  socket.once('error', () => resolve(false));
  socket.once('connect', () => resolve(true));
  return promise.finally(cancel);
}
