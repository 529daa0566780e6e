// A separate program, run on the practice cluster's head node or by the demo. `writer run` continuously puts keys into
// etcd and logs the acknowledged ones; `writer check` verifies that they all exist. Each prints one line of JSON.
import { execFile } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import process from 'node:process';
import { parseArgs, promisify } from 'node:util';
import { after } from '../core/timer.ts';
import { hashOf, type Voter } from './writer/answers.ts';
import { CannotCheck, check, readAcknowledgements } from './writer/check.ts';
import { openGateway } from './writer/gateway.ts';
import { write } from './writer/write.ts';

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    endpoints: { type: 'string' },
    cacert: { type: 'string' },
    cert: { type: 'string' },
    key: { type: 'string' },
    etcdctl: { type: 'string', default: 'etcdctl' },
    log: { type: 'string' },
    prefix: { type: 'string', default: 'quorate-writer' },
    writers: { type: 'string', default: '4' },
    'pause-ms': { type: 'string', default: '300' },
    seconds: { type: 'string' },
  },
});
const { endpoints: list, log, prefix, cacert, cert, key } = values;
const [verb] = positionals;
if (list === undefined || log === undefined || (verb !== 'run' && verb !== 'check')) {
  process.stderr.write(
    'usage: writer run|check --endpoints URL,URL --log FILE [--cacert FILE --cert FILE --key FILE] [--etcdctl PROGRAM] [--seconds N]\n',
  );
  process.exit(2);
}
const endpoints = list.split(',');
const tls = Object.entries({ cacert, cert, key }).flatMap(([name, path]) => (path ? [`--${name}=${path}`] : []));
const gateway = await openGateway(cacert && cert && key ? { ca: cacert, cert, key } : undefined);
process.exitCode = verb === 'run' ? await run(log) : await verify(log);
gateway.close();

async function run(file: string): Promise<number> {
  const stop = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => stop.abort());
  const over = values.seconds === undefined ? undefined : after(Number(values.seconds) * 1000, () => stop.abort());
  const acknowledgements = createWriteStream(file, { flags: 'w' });
  const report = await write({
    gateway,
    endpoints,
    prefix,
    writers: Number(values.writers),
    pauseMs: Number(values['pause-ms']),
    timeoutMs: 1000,
    signal: stop.signal,
    nowMs: () => Date.now(),
    sleep: ms => new Promise(resolve => after(ms, resolve)),
    acknowledged: ({ timeMs, key, revision }) => acknowledgements.write(`${timeMs} ${key} ${revision}\n`),
  });
  over?.();
  await new Promise(resolve => acknowledgements.end(resolve));
  process.stdout.write(`${JSON.stringify(report)}\n`);
  return 0;
}

async function verify(file: string): Promise<number> {
  const acknowledged = readAcknowledgements(await readFile(file, 'utf8'));
  try {
    const report = await check(gateway, endpoints, prefix, acknowledged, hashAt);
    process.stdout.write(`${JSON.stringify(report)}\n`);
    return report.lost === 0 && report.hashesEqual ? 0 : 4;
  } catch (error) {
    if (!(error instanceof CannotCheck)) throw error;
    process.stderr.write(`${error.message}\n`);
    return 5;
  }
}

// Uses etcdctl, because the gateway of etcd 3.4 returns a different hash, which need not match between members.
async function hashAt(voter: Voter, revision: string): Promise<string> {
  const options = [`--endpoints=${voter.endpoint}`, ...tls, '--write-out=json'];
  const argv = [...options, 'endpoint', 'hashkv', `--rev=${revision}`];
  const { stdout } = await promisify(execFile)(values.etcdctl, argv, { env: { ETCDCTL_API: '3' } }).catch(
    (error: Error) => {
      throw new CannotCheck(`etcdctl gets no hash from ${voter.name}: ${error.message.trim().split('\n').at(-1)}`);
    },
  );
  const hash = hashOf(JSON.parse(stdout));
  if (hash === undefined) throw new CannotCheck(`${voter.name} does not report the hash of its keys`);
  return hash;
}
