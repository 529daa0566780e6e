import type { MessagePort, Worker } from 'node:worker_threads';
import { parsePythonJson, pythonJson } from '../../core/ansible/forms.ts';
import { Failure } from '../../core/failure.ts';
import { entriesOf, isList, isMap, type Key, mapFrom, numberFrom, type Value } from '../../core/value.ts';
import type { PluginCall, PluginName } from './bridge.ts';

/** The data with which the `ansible-plugins.ts` thread is started. */
export interface PluginWorkerData {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The path of `ansible-bridge/bridge.py`. */
  readonly script: string;
  readonly port: MessagePort;
  /** A shared flag that the thread sets to 1 when it has answered. */
  readonly answered: Int32Array;
}

/** A call and its result cross as JSON text, because a structured clone cannot copy exact numbers. */
export type PluginRequest =
  { readonly ask: 'exists'; readonly plugin: PluginName } | { readonly ask: 'result'; readonly call: string };

/** A reply from the plugin thread. `exists` is undefined if ansible-core is not installed. */
export type PluginResponse =
  { readonly exists: boolean | undefined } | { readonly result: string } | { readonly error: string };

/** Loads `node:worker_threads` only when a plugin is needed, because lint imports this file too. */
const threads = () => process.getBuiltinModule('node:worker_threads');

/** The time limit for a plugin, which blocks the main thread while it runs. */
const TIMEOUT_MS = 60_000;

/** JSON has only strings as keys, so the bridge and quorate put a letter for its type before each key. */
const tagKey = (key: Key): Key => `${typeof key === 'string' ? 's' : 'n'}${key}`;

function untagKey(tagged: Key): Key {
  const key = String(tagged).slice(1);
  return String(tagged).startsWith('n') ? numberFrom(key) : key;
}

function withKeys(value: Value, convert: (key: Key) => Key): Value {
  if (isList(value)) return value.map(item => withKeys(item, convert));
  if (!isMap(value)) return value;
  return mapFrom(entriesOf(value).map(([key, inner]) => [convert(key), withKeys(inner, convert)]));
}

/**
 * Runs Ansible plugins synchronously, because expressions are evaluated synchronously. A worker thread, started on the
 * first request, talks to the bridge.
 */
export class Plugins {
  readonly #file: string;
  readonly #work: Pick<PluginWorkerData, 'env' | 'script'>;
  #thread: { readonly worker: Worker; readonly port: MessagePort; readonly answered: Int32Array } | undefined;

  /** `file` is the path of the compiled `ansible-plugins.ts`. */
  constructor(file: string, work: Pick<PluginWorkerData, 'env' | 'script'>) {
    this.#file = file;
    this.#work = work;
  }

  /** Checks whether the plugin exists. Returns undefined if ansible-core is not installed on this machine. */
  exists(plugin: PluginName): boolean | undefined {
    const answer = this.#ask({ ask: 'exists', plugin });
    return 'exists' in answer ? answer.exists : false;
  }

  /** Runs a plugin and returns its result. Throws Failure `evaluation-failed`. */
  run(plugin: PluginCall): Value {
    const answer = this.#ask({ ask: 'result', call: pythonJson(withKeys({ ...plugin }, tagKey)) });
    if ('result' in answer) return withKeys(parsePythonJson(answer.result), untagKey);
    const why = 'error' in answer ? answer.error : 'there is no ansible-core on this machine';
    throw new Failure('evaluation-failed', `Ansible's ${plugin.kind} \`${plugin.name}\` failed: ${why}`);
  }

  #ask(question: PluginRequest): PluginResponse {
    this.#thread ??= this.#start();
    const { worker, port, answered } = this.#thread;
    Atomics.store(answered, 0, 0);
    port.postMessage(question);
    // The notification of the previous answer can come late, so only the flag says that this one is there.
    while (Atomics.load(answered, 0) === 0) {
      if (Atomics.wait(answered, 0, 0, TIMEOUT_MS) !== 'timed-out') continue;
      void worker.terminate();
      this.#thread = undefined;
      return { error: `it takes more than ${TIMEOUT_MS / 1000} s` };
    }
    return threads().receiveMessageOnPort(port)?.message;
  }

  #start() {
    const { port1, port2 } = new (threads().MessageChannel)();
    const answered = new Int32Array(new SharedArrayBuffer(4));
    const workerData: PluginWorkerData = { ...this.#work, port: port2, answered };
    const worker = new (threads().Worker)(this.#file, { workerData, transferList: [port2] });
    worker.unref();
    port1.unref();
    return { worker, port: port1, answered };
  }
}
