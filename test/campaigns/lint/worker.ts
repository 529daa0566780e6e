// Judges inputs one at a time, in a separate thread that can be terminated if it hangs.
import { parentPort } from 'node:worker_threads';
import { here } from './here.ts';
import { judge } from './judge.ts';

/** Measures CPU time, because wall time grows on a busy machine. */
function usedMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

parentPort?.on('message', async input => parentPort?.postMessage(await judge(here, input, usedMs)));
parentPort?.postMessage('ready');
