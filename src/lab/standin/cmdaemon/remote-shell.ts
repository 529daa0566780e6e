// Scripts on other hosts, through the machine's own ssh: one connection a node, shared by everything that runs there.
import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { after } from '../../../core/timer.ts';
import type { News } from './managed-node.ts';

const RUN_DIR = '/run/cmd';
/** Nothing heard for so long: the node is taken for down. */
const SILENCE_MS = 4_000;
const RECONNECT_MS = 300;

/** The real CMDaemon needs no login. So what a login prints is dropped, and the programs that a site puts first are passed over. */
const BEGIN = '== cmd\n';
const PREAMBLE = `PATH=/usr/sbin:/usr/bin; printf '${BEGIN}'\n`;

const OPTIONS = [
  'BatchMode=yes',
  'ConnectTimeout=2',
  'ServerAliveInterval=1',
  'ServerAliveCountMax=2',
  'LogLevel=ERROR',
];

export interface ScriptResult {
  /** The exit status; undefined where the host could not be reached or didn't answer in time. */
  readonly status: number | undefined;
  readonly output: string;
}

/** Runs a script by sh on `host`, or here where `host` is undefined. */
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
 * Says twice a second whether etcd runs; ends by itself when nobody listens any more. systemd keeps this link as long as the
 * unit is neither inactive nor failed. Nothing is started for it: to ask systemctl, and to sleep, would cost a tenth of a core
 * on a lab of five nodes.
 */
const MONITOR = `
echo
exec 3<> <(:)
while :; do
  if [ -L /run/systemd/units/invocation:etcd.service ]; then echo running; else echo stopped; fi
  read -r -t 0.5 -u 3
done
`;

/** Keeps listening to `host`, whatever happens to it, until `signal` aborts. */
export function monitor(host: string, heard: (news: News) => void, signal: AbortSignal): void {
  if (signal.aborted) return;
  rmSync(socketOf(host), { force: true });
  const child = spawn('ssh', [...sshOptions(host, 'yes'), host, 'bash', '-s'], { stdio: ['pipe', 'pipe', 'ignore'] });
  let up = false;
  const silence = () => after(SILENCE_MS, () => child.kill('SIGKILL'));
  let spoke = silence();
  const stop = (): boolean => child.kill('SIGKILL');
  signal.addEventListener('abort', stop);
  createInterface({ input: child.stdout }).on('line', line => {
    if (line !== 'running' && line !== 'stopped') return;
    spoke();
    spoke = silence();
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
