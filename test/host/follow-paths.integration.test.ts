// The script that tests connections, with the real curl and servers on the loopback interface.
// A path's `end` is `open` if it works, and otherwise the first stage that fails:
//   own-files        the caller's certificate, key or authority cannot be loaded
//   connection       the TCP connection fails
//   scheme           one side uses TLS, and the other does not
//   server-rejected  the client does not trust the server's certificate
//   client-rejected  the server does not accept the client's certificate
//   answer           the server accepts the connection, but never responds
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpsServer } from 'node:https';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { followRoutes, parseAttempt } from '../../src/etcd/client/paths/follow.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-paths-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function selfSigned(name) {
  const [cert, key] = [join(folder, `${name} cert.pem`), join(folder, `${name}.key`)];
  const subject = ['-subj', `/CN=${name}`, '-addext', 'subjectAltName=IP:127.0.0.1'];
  await execa('openssl', ['req', '-x509', '-newkey', 'ed25519', '-nodes', ...subject, '-keyout', key, '-out', cert]);
  return { authority: cert, cert, key };
}

async function urlOf(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  afterAll(() => void server.close());
  return `https://127.0.0.1:${server.address().port}`;
}

const [own, foreign] = await Promise.all([selfSigned('own'), selfSigned('foreign')]);
const tls = { ca: readFileSync(own.cert), cert: readFileSync(own.cert), key: readFileSync(own.key), requestCert: true };
const server = createHttpsServer(tls, (_, response) => response.end('{}'));
const url = await urlOf(server);
const silentUrl = await urlOf(createServer(socket => socket.on('error', () => {})));
const closed = createServer();
const closedUrl = await urlOf(closed);
closed.close();

/** Follows the routes with a curl that counts its starts. An old one rejects an option of version 7.75. */
async function follow(routes, { isOld = false, imitation = '' } = {}) {
  const bin = mkdtempSync(join(folder, 'bin-'));
  const rejection = isOld ? 'case $* in *--create-file-mode*) exit 2; esac' : imitation;
  const wrapper = `#!/bin/sh\necho >> "$0.starts"\n${rejection}\nPATH=\${PATH#*:} exec curl "$@"\n`;
  writeFileSync(join(bin, 'curl'), wrapper, { mode: 0o755 });
  const read = ({ argv: [program, ...args] }) => execa(program, args, { env: { PATH: `${bin}:${process.env.PATH}` } });
  const paths = await followRoutes({ name: 'localhost', read }, routes);
  return { paths, starts: readFileSync(join(bin, 'curl.starts')).length };
}

test('followRoutes tests all working connections in one curl process, each with a full TLS handshake', async () => {
  const resumed = [];
  server.on('secureConnection', socket => resumed.push(socket.isSessionReused()));
  const { paths, starts } = await follow(Array(12).fill({ url, files: own }));
  expect(paths.map(({ end, address }) => `${end} ${address}`)).toEqual(Array(12).fill('open 127.0.0.1'));
  expect({ starts, resumed }).toEqual({ starts: 1, resumed: Array(12).fill(false) });
});

test.each([false, true])(
  'followRoutes reports the stage at which each connection fails (old curl: %s)',
  async isOld => {
    const routes = [
      { expected: 'open', url, files: own },
      { expected: 'own-files', url, files: { ...own, key: join(folder, 'missing') } },
      { expected: 'server-rejected', url, files: { ...own, authority: foreign.authority } },
      { expected: 'client-rejected', url, files: { ...foreign, authority: own.authority } },
      { expected: 'client-rejected', url },
      { expected: 'scheme', url: url.replace('https', 'http') },
      { expected: 'answer', url: silentUrl, files: own },
      { expected: 'connection', url: closedUrl, files: own },
    ];
    const { paths } = await follow(routes, { isOld });
    expect(paths.map(({ end }) => end)).toEqual(routes.map(({ expected }) => expected));
    expect(paths.at(-1)).toMatchObject({
      message: expect.stringMatching(/^Failed to connect/),
      reason: 'Connection refused',
    });
  },
);

test.each([35, 58])(
  'followRoutes falls back to openssl if a curl with NSS rejects the key with exit code %i',
  async code => {
    const imitation = `case $* in *--version) echo 'curl 7.29.0 NSS/3.53'; exit ;; *--http1.1*) exit 2 ;; *) exit ${code}; esac`;
    const routes = [
      { expected: 'open', url, files: own },
      { expected: 'own-files', url, files: { ...own, key: join(folder, 'missing') } },
      { expected: 'server-rejected', url, files: { ...own, authority: foreign.authority } },
    ];
    const { paths } = await follow(routes, { imitation });
    expect(paths.map(({ end }) => end)).toEqual(routes.map(({ expected }) => expected));
  },
);

test.each([
  ['58 curl: (58) SSL peer cannot verify your certificate.', 'client-rejected'],
  ['35 curl: (35) SSL received a record that exceeded the maximum permissible length.', 'scheme'],
  ['35 curl: (35) error:140770FC:SSL routines:SSL23_GET_SERVER_HELLO:unknown protocol', 'scheme'],
])('parseAttempt classifies the error of an old curl: %s', (said, end) => {
  expect(parseAttempt(`0 ${said}`, url).end).toBe(end);
});
