// Runs scripts on other hosts over ssh, with one shared connection per node.
import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { after } from '../../../core/timer.ts';
import type { MonitorEvent } from './managed-node.ts';

const RUN_DIR = '/run/cmd';
/** A node that is silent for this long is considered down. */
const SILENCE_MS = 4_000;
/** A login on a busy machine takes much longer, and to begin it anew would only add to the load. */
const LOGIN_MS = 60_000;
const RECONNECT_MS = 300;

/**
 * The real CMDaemon does not log in, so login output before this marker is dropped, and the site's PATH is bypassed.
 */
const BEGIN = '== cmd\n';
const PREAMBLE = `PATH=/usr/sbin:/usr/bin; unset SYSTEMD_OFFLINE; printf '${BEGIN}'\n`;

const OPTIONS = [
  'BatchMode=yes',
  'ConnectTimeout=15',
  'ServerAliveInterval=1',
  'ServerAliveCountMax=20',
  'LogLevel=ERROR',
];

export interface ScriptResult {
  /** The exit status, or undefined if the host was unreachable or timed out. */
  readonly status: number | undefined;
  readonly output: string;
}

/** Runs a script with sh on `host`, or locally if `host` is undefined. */
export async function runScript(host: string | undefined, script: string, timeoutMs: number): Promise<ScriptResult> {
  const [program, ...args] = host === undefined ? ['sh', '-s'] : ['ssh', ...sshOptions(host, 'no'), host, 'sh', '-s'];
  const child = spawn(program ?? 'sh', args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const ended = after(timeoutMs, () => child.kill('SIGKILL'));
  let output = '';
  child.stdout.on('data', chunk => {
    output += chunk;
  });
  child.stdin.on('error', () => undefined);
  child.stdin.end(`${PREAMBLE}${script}`);
  const { promise, resolve } = Promise.withResolvers<number | undefined>();
  child.on('error', () => resolve(undefined));
  child.on('close', code => resolve(code === null || (host !== undefined && code === 255) ? undefined : code));
  const status = await promise;
  ended();
  return { status, output: output.slice(output.indexOf(BEGIN) + BEGIN.length) };
}

/**
 * Reports twice a second whether etcd runs, and exits when its output is closed. systemd keeps the tested link while
 * the unit is neither inactive nor failed. The loop starts no processes, because systemctl and sleep would cost a tenth
 * of a core in a five-node lab.
 */
const MONITOR = `
echo
exec 3<> <(:)
while :; do
  if [ -L /run/systemd/units/invocation:etcd.service ]; then echo running; else echo stopped; fi
  read -r -t 0.5 -u 3
done
`;

/** Monitors `host` and reports its state, reconnecting after any failure, until `signal` aborts. */
export function monitor(host: string, heard: (news: MonitorEvent) => void, signal: AbortSignal): void {
  if (signal.aborted) return;
  rmSync(socketOf(host), { force: true });
  const child = spawn('ssh', [...sshOptions(host, 'yes'), host, 'bash', '-s'], { stdio: ['pipe', 'pipe', 'ignore'] });
  let up = false;
  const stop = (): boolean => child.kill('SIGKILL');
  let spoke = after(LOGIN_MS, stop);
  signal.addEventListener('abort', stop);
  createInterface({ input: child.stdout }).on('line', line => {
    if (line !== 'running' && line !== 'stopped') return;
    spoke();
    spoke = after(SILENCE_MS, stop);
    if (!up) heard('up');
    up = true;
    heard(line);
  });
  child.stdin.on('error', () => undefined);
  child.stdin.end(MONITOR);
  child.on('error', () => undefined);
  child.on('close', () => {
    spoke();
    signal.removeEventListener('abort', stop);
    if (up) heard('down');
    after(RECONNECT_MS, () => monitor(host, heard, signal));
  });
}

function sshOptions(host: string, master: 'yes' | 'no'): string[] {
  const options = [...OPTIONS, `ControlMaster=${master}`, `ControlPath=${socketOf(host)}`];
  return options.flatMap(option => ['-o', option]);
}

function socketOf(host: string): string {
  return `${RUN_DIR}/ssh-${host}`;
}
