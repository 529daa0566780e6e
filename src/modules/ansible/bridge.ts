import type { ChildProcess } from 'node:child_process';
import type { Json, Value, ValueMap } from '../../core/value.ts';

/** A parameter as Ansible documents it. */
export interface Parameter {
  /** Ansible's name for the type. The default is `str`. */
  readonly type?: string;
  /** The type of a list's items. The default is `str`. */
  readonly elements?: string;
  readonly required?: boolean;
  readonly choices?: readonly (string | number | boolean)[];
  readonly aliases?: readonly string[];
}

/** A rule that requires other parameters (all or any of them) when one parameter has a certain value. */
export interface Condition {
  readonly name: string;
  readonly value: Json;
  readonly needs: readonly string[];
  readonly any: boolean;
  /** True if the value is the default. */
  readonly usual: boolean;
}

/** Constraints between parameters. Each applies to a group of parameter names. */
export interface ParameterRules {
  readonly mutually_exclusive?: readonly (readonly string[])[];
  readonly required_together?: readonly (readonly string[])[];
  readonly required_one_of?: readonly (readonly string[])[];
  readonly required_if?: readonly Condition[];
}

/** The properties of a module, taken from its documentation and its code. */
export interface ModuleTraits extends ParameterRules {
  /** The full name, including the collection, such as `ansible.builtin.user`. */
  readonly name: string;
  /** How well the module supports check mode, according to Ansible. */
  readonly check_mode: 'full' | 'partial' | 'none' | 'unknown';
  /** Parameters whose values are secret. */
  readonly no_log: readonly string[];
  /** True if the module has an action plugin, which Ansible runs on the control node. */
  readonly action: boolean;
  /** The documented parameters. Empty if the module has no documentation. */
  readonly parameters: Readonly<Record<string, Parameter>>;
}

/** A module as a Python program. */
export interface PackedModule {
  /** An identifier that changes whenever the program changes. */
  readonly id: string;
  readonly program: string;
  /** Parameters that ansible-core adds to those of the task. */
  readonly options: Readonly<Record<string, unknown>>;
}

/** A filter, test or lookup of Ansible, a collection or a playbook. */
export interface PluginName {
  readonly kind: 'filter' | 'test' | 'lookup';
  readonly name: string;
  /** The folders to search for the custom plugins of playbooks and roles. */
  readonly folders: readonly string[];
}

export interface PluginCall extends PluginName {
  /** The positional arguments. For a filter or a test, the first is its input. */
  readonly positional: readonly Value[];
  readonly named: ValueMap;
  readonly variables: ValueMap;
}

/** An error reply from the bridge. */
export class BridgeError extends Error {
  /** True if there is no such module. */
  readonly isMissing: boolean;
  constructor(message: string, isMissing = false) {
    super(message);
    this.name = 'BridgeError';
    this.isMissing = isMissing;
  }
}

interface Pending {
  readonly resolve: (answer: never) => void;
  readonly reject: (error: BridgeError) => void;
}

const ERROR_BYTES = 4_000;

/** A child process running `ansible-bridge/bridge.py`. It exits with quorate and does not keep quorate alive. */
export class Bridge {
  readonly version: string;
  readonly #channel: BridgeProcess;
  readonly #packed = new Map<string, Promise<PackedModule>>();

  private constructor(channel: BridgeProcess, version: string) {
    this.#channel = channel;
    this.version = version;
  }

  /**
   * Starts the bridge, which also searches `folders` for modules and collections. Throws BridgeError if this Python has
   * no ansible-core.
   */
  static async start(
    python: string,
    script: string,
    folders: readonly string[],
    libraries: readonly string[] = [],
  ): Promise<Bridge> {
    const channel = new BridgeProcess(python, script);
    const { version } = await channel.request<{ readonly version: string }>({ do: 'hello', folders, libraries });
    return new Bridge(channel, version);
  }

  /** Returns a module's traits, such as its parameters and check mode support. Throws BridgeError. */
  describe(module: string): Promise<ModuleTraits> {
    return this.#channel.request({ do: 'describe', module });
  }

  /** Packs a module as a Python program, and caches the result. Throws BridgeError. */
  pack(module: string): Promise<PackedModule> {
    return this.#packed.getOrInsertComputed(module, () => this.#channel.request<PackedModule>({ do: 'pack', module }));
  }

  /** Checks whether a plugin exists. Throws BridgeError. */
  async hasPlugin(plugin: PluginName): Promise<boolean> {
    return (await this.#channel.request<{ readonly found: boolean }>({ do: 'has_plugin', ...plugin })).found;
  }

  /** Runs a plugin. The `PluginCall` and the result are JSON text. Throws BridgeError if the bridge or the plugin fails. */
  async runPlugin(call: string): Promise<string> {
    return (await this.#channel.request<{ readonly result: string }>({ do: 'run_plugin', call })).result;
  }
}

/** The channel to the Python process, which answers requests in order. */
class BridgeProcess {
  readonly #child: ChildProcess;
  readonly #pending: Pending[] = [];
  #errors = '';
  #ended: string | undefined;

  constructor(python: string, script: string) {
    // Without -B, Python would write compiled files beside the script.
    const { spawn } = process.getBuiltinModule('node:child_process');
    // In a session of its own, it outlasts a hang-up as the run does. It ends with its input.
    const child = spawn(python, ['-B', script], { stdio: ['pipe', 'pipe', 'pipe'], detached: true });
    this.#child = child;
    child.on('error', error => this.#end(error.message));
    child.on('close', code => this.#end(this.#errors.trim().split('\n').at(-1) || `it ended with status ${code}`));
    // Writing to a process that has ended fails; `close` reports that.
    child.stdin.on('error', () => {});
    child.stderr.on('data', data => {
      this.#errors = `${this.#errors}${data}`.slice(-ERROR_BYTES);
    });
    // Imported lazily, because lint also loads this file and never starts a bridge.
    const { createInterface } = process.getBuiltinModule('node:readline');
    createInterface({ input: child.stdout }).on('line', line => this.#answer(line));
    this.#keepAlive(false);
  }

  request<T>(request: Readonly<Record<string, unknown>>): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      if (this.#ended !== undefined) {
        reject(new BridgeError(this.#ended));
        return;
      }
      this.#pending.push({ resolve, reject });
      this.#keepAlive(true);
      this.#child.stdin?.write(`${JSON.stringify(request)}\n`);
    });
  }

  #answer(line: string): void {
    const answer = JSON.parse(line);
    const pending = this.#pending.shift();
    if (this.#pending.length === 0) this.#keepAlive(false);
    if ('error' in answer) pending?.reject(new BridgeError(answer.error, answer.missing));
    else pending?.resolve(answer as never);
  }

  #end(why: string): void {
    this.#ended ??= why;
    for (const { reject } of this.#pending.splice(0)) reject(new BridgeError(this.#ended));
  }

  /** Sets whether the bridge keeps this Node.js process from exiting. */
  #keepAlive(waits: boolean): void {
    const { stdin, stdout, stderr } = this.#child;
    for (const handle of [this.#child, stdin, stdout, stderr]) {
      const part = handle as { ref?: () => void; unref?: () => void } | null;
      if (waits) part?.ref?.();
      else part?.unref?.();
    }
  }
}
