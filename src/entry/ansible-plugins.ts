// This worker thread runs Ansible plugins through the Python bridge while the main thread blocks (see
// `ansible/plugins.ts`).
import { workerData } from 'node:worker_threads';
import type { Bridge } from '../modules/ansible/bridge.ts';
import { startBridge } from '../modules/ansible/find-python.ts';
import type { PluginRequest, PluginResponse, PluginWorkerData } from '../modules/ansible/plugins.ts';

const { env, script, port, answered }: PluginWorkerData = workerData;
const starting = startBridge(env, script, []);

async function answer(bridge: Bridge | undefined, question: PluginRequest): Promise<PluginResponse> {
  if (!bridge) return { exists: undefined };
  if (question.ask === 'exists') return { exists: await bridge.hasPlugin(question.plugin) };
  return { result: await bridge.runPlugin(question.call) };
}

port.on('message', async (question: PluginRequest) => {
  const found = await answer(await starting, question).catch(
    // Even a bug must produce an answer, because the main thread is waiting for one.
    (error: unknown): PluginResponse => ({ error: error instanceof Error ? error.message : String(error) }),
  );
  port.postMessage(found);
  Atomics.store(answered, 0, 1);
  Atomics.notify(answered, 0);
});
