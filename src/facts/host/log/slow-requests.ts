// Finds the requests that etcd has logged as slow.

import { byMessage, type LogLine, plainText } from './lines.ts';

export interface SlowRequests {
  /** The request that etcd has most often logged as slow in the last minute. */
  readonly slowRequest?: string | undefined;
  /** The slowest write of the last minute, if it took seconds. etcd applies one at a time, so it held up the others. */
  readonly blockingRequest?: Write | undefined;
}

interface Write {
  readonly request: string;
  readonly tookMs: number;
}

const BLOCKING_MS = 2000;

export function readSlowRequests(lines: readonly LogLine[]): SlowRequests {
  const blocking = lines.flatMap(line => writeIn(line) ?? []).filter(({ tookMs }) => tookMs >= BLOCKING_MS);
  return { slowRequest: commonest(lines), blockingRequest: blocking.toSorted((a, b) => b.tookMs - a.tookMs)[0] };
}

/** Returns the latest line of the commonest message. Lines with the address of the client are preferred. */
function commonest(lines: readonly LogLine[]): string | undefined {
  const withClient = lines.filter(({ text }) => text.includes('"remote"'));
  const [group] = byMessage(withClient.length > 0 ? withClient : lines).toSorted((a, b) => b.length - a.length);
  const line = group?.at(-1);
  return line && plainText(line.text);
}

/** etcd gives every write a header, and no read. Its log escapes the quotes in a request. */
const WRITE = /"header:<[^>]{0,200}> ((?:[^"\\]|\\.){1,200})/;
const SECONDS_TAKEN = /(?:"took":"|took too long \()(?:(\d+)m)?([\d.]+)s/;

function writeIn({ text }: LogLine): Write | undefined {
  const [, request] = WRITE.exec(text) ?? [];
  const [, minutes = 0, seconds] = SECONDS_TAKEN.exec(text) ?? [];
  if (request === undefined || seconds === undefined) return undefined;
  const tookMs = (Number(minutes) * 60 + Number(seconds)) * 1000;
  return { request: plainText(request.replace(/\\{1,3}"/g, '"')).trim(), tookMs };
}
