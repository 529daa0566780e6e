// Reads the keys below a prefix from the live cluster. Keys are strings with one byte to a character (Latin-1).

import { isUtf8 } from 'node:buffer';
import { runAgain } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import { mapIn } from '../../../core/value.ts';
import { readCommand } from '../../../host/read-command.ts';
import { type Client, etcdctlArgv, lastLine } from '../client.ts';
import { listIn, numberIn, parseEtcdJson, textIn } from '../json.ts';

export interface LiveKey {
  /** The revision of its last change. */
  readonly revision: number;
  /** Empty unless the values were asked for. */
  readonly value: Buffer;
}

export interface LiveRange {
  readonly revision: number;
  readonly keys: ReadonlyMap<string, LiveKey>;
}

const KEYS_PER_PAGE = 5000;
const VALUES_PER_PAGE = 200;
const TIMEOUT_S = 60;

/** True if a key can be an argument of etcdctl. */
const isArgument = (key: string): boolean => !key.includes('\0') && isUtf8(Buffer.from(key, 'latin1'));

/**
 * Reads all keys at one revision, by default the present one. The pages get shorter if their values exceed the output
 * that a command may have. Throws Failure `command-failed`.
 */
export async function readRange(
  client: Client,
  prefix: string,
  wanted: { readonly revision?: number | undefined; readonly withValues: boolean },
): Promise<LiveRange> {
  const keys = new Map<string, LiveKey>();
  let { revision = 0 } = wanted;
  let start = prefix;
  let limit = wanted.withValues ? VALUES_PER_PAGE : KEYS_PER_PAGE;
  let isStuck = false;
  for (;;) {
    const options = [
      '--from-key',
      `--limit=${limit}`,
      `--rev=${revision}`,
      ...(wanted.withValues ? [] : ['--keys-only']),
    ];
    const page = await readPage(client, start, options, limit > 3 && !isStuck);
    if (!page) {
      limit = Math.ceil(limit / 4) + 1;
      continue;
    }
    revision ||= page.revision;
    const within = page.entries.filter(([key]) => key.startsWith(prefix));
    for (const [key, live] of within) keys.set(key, live);
    if (!page.hasMore || within.length < page.entries.length) return { revision, keys };
    const [next = start] = within.findLast(([key]) => isArgument(key)) ?? [];
    isStuck = next === start;
    if (isStuck) limit *= 2;
    start = next;
  }
}

/** With `canShrink`, it returns undefined if the answer is too large. */
async function readPage(client: Client, start: string, options: readonly string[], canShrink: boolean) {
  const words = ['get', ...options, '--write-out=json', '--', Buffer.from(start, 'latin1').toString()];
  const command = readCommand(etcdctlArgv(client, words, { timeoutS: TIMEOUT_S }), {
    environment: { ...client.login },
    timeoutMs: (TIMEOUT_S + 10) * 1000,
  });
  const out = await client.probe.read(command).catch((error: unknown) => {
    if (canShrink && error instanceof Failure && error.code === 'command-failed') return undefined;
    throw error;
  });
  if (!out) return undefined;
  if (out.code !== 0)
    throw new Failure('command-failed', `the keys cannot be read from etcd: ${lastLine(out.stderr)}`, {
      note: /compacted/.test(out.stderr) ? 'the plan is too old' : undefined,
      choices: [runAgain()],
    });
  const { header, kvs, more } = mapIn(parseEtcdJson(out.stdout));
  const entries = listIn(kvs)
    .map(mapIn)
    .map(({ key, value, mod_revision }): readonly [string, LiveKey] => [
      Buffer.from(textIn(key), 'base64').toString('latin1'),
      { revision: numberIn(mod_revision), value: Buffer.from(textIn(value), 'base64') },
    ]);
  return { revision: numberIn(mapIn(header).revision), entries, hasMore: more === true };
}
