import type { Host } from '../../../core/host.ts';
import { readCommand } from '../../../host/read-command.ts';

const LOOK_EVERY_MS = 1_000;

/**
 * Shows how far a snapshot has come, until it is disposed of. Until a snapshot is whole, its name begins with a dot and `name`. Trouble in
 * looking ends the showing, not the snapshot.
 */
export function showGrowth(host: Host, directory: string, name: string): Disposable {
  const ended = new AbortController();
  const show = async () => {
    for (let waitMs = 0; ; waitMs = LOOK_EVERY_MS) {
      await host.clock.sleep(waitMs, ended.signal);
      const bytes = await bytesOf(host, directory, name);
      if (ended.signal.aborted) return;
      host.progress({ text: `taking a snapshot on ${host.name}: ${Math.round(bytes / 1e6)} MB so far` });
    }
  };
  show().catch(() => undefined);
  return { [Symbol.dispose]: () => ended.abort() };
}

async function bytesOf(host: Host, directory: string, name: string): Promise<number> {
  const command = readCommand(['ls', '-A', '-1', '-s', '--block-size=1', '--', directory], { timeoutMs: 5_000 });
  const { stdout } = await host.read(command);
  const line = stdout.split('\n').find(one => one.trimStart().split(' ')[1]?.startsWith(`.${name}.`));
  return Number.parseInt(line ?? '0', 10);
}
