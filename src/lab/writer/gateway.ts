import { readFile } from 'node:fs/promises';
import { Agent, request } from 'node:http';
import { Agent as TlsAgent, request as tlsRequest } from 'node:https';
import { after } from '../../core/timer.ts';
import { parseJson } from '../../core/value.ts';

/**
 * The outcome of a request: `answer` if etcd replied, `refused` if it certainly had no effect, and otherwise `unknown`.
 */
export type WriteResult =
  | { readonly kind: 'answer'; readonly body: unknown }
  | { readonly kind: 'refused'; readonly why: string }
  | { readonly kind: 'unknown'; readonly why: string };

/** etcd's JSON gateway (/v3/…): bytes are base64, 64-bit numbers are strings, zero fields are left out. */
export interface Gateway {
  post(endpoint: string, path: string, body: object, timeoutMs: number): Promise<WriteResult>;
  close(): void;
}

/** Opens a client for the gateway. For TLS, `paths` names the CA certificate, the client certificate and its key. */
export async function openGateway(paths: { ca: string; cert: string; key: string } | undefined): Promise<Gateway> {
  const [ca, cert, key] = await Promise.all(
    (paths ? [paths.ca, paths.cert, paths.key] : []).map(path => readFile(path)),
  );
  const options = { keepAlive: true, maxSockets: 64 };
  const agent = paths ? new TlsAgent({ ...options, ca, cert, key }) : new Agent(options);
  return {
    post: (endpoint, path, body, timeoutMs) => post(agent, new URL(path, endpoint), JSON.stringify(body), timeoutMs),
    close: () => agent.destroy(),
  };
}

function post(agent: Agent, url: URL, body: string, timeoutMs: number): Promise<WriteResult> {
  return new Promise(resolve => {
    // The request cannot have had an effect unless a connection was established.
    let connected = false;
    const lost = (why: string) => resolve({ kind: connected ? 'unknown' : 'refused', why });
    const headers = { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) };
    const outgoing = (url.protocol === 'https:' ? tlsRequest : request)(
      url,
      { method: 'POST', agent, headers },
      incoming => {
        const parts: Buffer[] = [];
        incoming.on('data', part => parts.push(part));
        incoming.on('error', error => lost(error.message));
        incoming.on('end', () => {
          const text = Buffer.concat(parts).toString();
          // After an error such as a timeout, etcd may still apply the request.
          if (incoming.statusCode !== 200) lost(`${incoming.statusCode} ${text.slice(0, 200)}`);
          else resolve(parsed(text));
        });
      },
    );
    const answered = after(timeoutMs, () => outgoing.destroy(new Error(`no answer within ${timeoutMs} ms`)));
    outgoing.on('socket', socket => {
      if (socket.connecting)
        socket.once(url.protocol === 'https:' ? 'secureConnect' : 'connect', () => (connected = true));
      else connected = true;
    });
    outgoing.on('error', error => lost(error.message));
    outgoing.on('close', () => {
      answered();
      lost('the connection was closed');
    });
    outgoing.end(body);
  });
}

function parsed(text: string): WriteResult {
  const body = parseJson(text);
  return body === undefined ? { kind: 'unknown', why: 'the answer is not JSON' } : { kind: 'answer', body };
}

export const base64 = (text: string): string => Buffer.from(text).toString('base64');
export const fromBase64 = (text: string): string => Buffer.from(text, 'base64').toString();
