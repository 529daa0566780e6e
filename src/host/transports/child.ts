import type { Readable, Writable } from 'node:stream';
import { execa } from 'execa';

/** The environment variables of quorate itself, as in `process.env`. */
export type Environment = Readonly<Record<string, string | undefined>>;

export interface ProcessExit {
  /** Undefined if a signal ended the process, or if it could not be started. */
  readonly code: number | undefined;
  /** The last part of the process's stderr. */
  readonly stderr: string;
}

/** The local process behind a channel, which is `ssh` or `sh`. */
export interface Child {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** True if the driver script has already been sent to this process. */
  readonly isLoaded?: true;
  /** Resolves when the process has ended, though others may still hold its pipes. Never rejects. */
  readonly ended: Promise<ProcessExit>;
  kill(): void;
}

interface ChildOptions {
  readonly onStderr?: (bytes: Buffer) => void;
  /** If true, `kill` also kills the child's descendants. */
  readonly killDescendants?: boolean;
}

const KEPT_STDERR = 8192;

/**
 * Starts a process in its own session, so that Ctrl-C does not kill it and quorate can stop its work cleanly. If
 * quorate dies, the process sees the end of its stdin.
 */
export function startChild(
  program: string,
  args: readonly string[],
  environment: Environment,
  { onStderr, killDescendants = false }: ChildOptions = {},
): Child {
  const child = execa(program, args, {
    stdin: 'pipe',
    stdout: 'pipe',
    stderr: 'pipe',
    buffer: false,
    encoding: 'buffer',
    detached: true,
    killDescendants,
    cleanup: false,
    reject: false,
    extendEnv: false,
    env: { ...environment },
  });
  let stderr = '';
  child.stderr.on('data', (bytes: Buffer) => {
    stderr = (stderr + bytes.toString()).slice(-KEPT_STDERR);
    onStderr?.(bytes);
  });
  // Ignore a broken pipe here, because the exit of the process reports the failure.
  child.stdin.on('error', () => {});
  const exited = new Promise<number | undefined>(resolve => {
    child.nodeChildProcess.once('exit', code => resolve(code ?? undefined));
    void child.then(result => {
      if (result.exitCode === undefined && stderr === '') stderr = result.shortMessage ?? '';
      resolve(result.exitCode);
    });
  });
  return {
    stdin: child.stdin,
    stdout: child.stdout,
    ended: exited.then(async code => {
      // Node may notice an exit before the last output. It reads all pipes between two turns of the event loop.
      await new Promise(resolve => setImmediate(() => setImmediate(resolve)));
      return { code, stderr: stderr.trimEnd() };
    }),
    kill() {
      child.stdin.destroy();
      child.stdout.destroy();
      child.stderr.destroy();
      child.kill('SIGKILL');
    },
  };
}
