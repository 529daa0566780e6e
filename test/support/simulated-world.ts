// A cluster of BCM and etcd that can only be looked at: playbooks are planned and simulated on it, with the program's own modules
// and guard.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Io } from '../../src/cli/io.ts';
import { readOptions } from '../../src/cli/load/playbook.ts';
import { runDeps } from '../../src/cli/load/run-deps.ts';
import { readText } from '../../src/cli/text-file.ts';
import { hasErrors } from '../../src/core/diagnostic.ts';
import type { Out } from '../../src/core/host.ts';
import type { Inventory, InventoryHost } from '../../src/core/inventory.ts';
import type { Plan } from '../../src/core/plan.ts';
import type { Connection, Job } from '../../src/core/transport.ts';
import type { Json } from '../../src/core/value.ts';
import { analyzePlaybook } from '../../src/language/analysis/analyze-playbook.ts';
import { resolve } from '../../src/language/plan/resolve.ts';
import { createEventSink } from '../../src/runner/event-sink.ts';
import type { RunDeps } from '../../src/runner/run-deps.ts';
import type { Answer } from '../../src/testing/module-case.ts';
import { commandText } from '../../src/testing/scripted-host.ts';
import { unit as apiServer, LOOK, NO_API_SERVER } from './api-server.ts';
import { runCmsh } from './cmsh-host.ts';
import { answersOn, type FakeCluster } from './etcd-answers.ts';
import { memoryStore } from './memory-store.ts';
import { realClock } from './real-clock.ts';
import { SETTINGS_COMMAND, settingsPrinted } from './settings-printed.ts';
import { clusterState } from './standin.ts';

const projectRoot = fileURLToPath(new URL('../..', import.meta.url));
const NODES = [1, 2, 3, 4, 5].map(number => `node00${number}`);

/** headnode, node001 … node005; members of etcd are in the group etcd. */
function inventoryOf(members: readonly string[]): Inventory {
  const host = (name: string, address: string): InventoryHost => ({ name, address, connection: 'ssh', vars: {} });
  const all = [host('headnode', '10.141.255.254'), ...NODES.map(name => host(name, `10.141.0.${name.slice(-1)}`))];
  return {
    origin: 'a test',
    hosts: new Map(all.map(one => [one.name, one])),
    groups: new Map([
      ['all', all.map(({ name }) => name)],
      ['headnode', ['headnode']],
      ['etcd', members],
    ]),
  };
}

const urlOf = (node: string): string => `https://10.141.0.${node.slice(-1)}:2379`;

export interface SimulatedWorld {
  readonly deps: RunDeps;
  /** Each command that a host was really asked, `host: command`. */
  readonly asked: string[];
  /** A playbook, by its text or as one that is shipped (`name.yml`), with inputs. */
  planOf(playbook: string, inputs?: Readonly<Record<string, Json>>): Promise<Plan>;
}

/** What differs from a cluster whose members all stand in their overlay, on nodes with nothing but what etcd needs. */
export interface Differences {
  /** The nodes in the overlay. */
  readonly overlay?: readonly string[];
  /** By host: what else it answers, by command. */
  readonly answers?: Readonly<Record<string, Readonly<Record<string, string | Answer>>>>;
  /** By path, on every host. */
  readonly files?: Readonly<Record<string, string>>;
}

export function simulatedWorld(cluster: FakeCluster, differs: Differences = {}): SimulatedWorld {
  const members = cluster.members.map(({ name }) => name).filter(name => name !== '');
  const inventory = inventoryOf(members);
  const asked: string[] = [];
  const state = clusterState(differs.overlay ?? members);
  for (const device of state.objects.device) device.values.status = 'UP';
  const store = memoryStore(state);
  const etcd = new Map(members.map(name => [name, answersOn(name, cluster)]));
  const runs = (host: string) => cluster.members.some(({ name, down }) => name === host && !down);
  const execute = async (host: string, job: Job): Promise<Out> => {
    const text = commandText(job.argv, job);
    asked.push(`${host}: ${text}`);
    const out = (more: Partial<Out>): Out => ({ code: 0, stdout: '', stderr: '', durationMs: 1, ...more });
    if (job.argv[0]?.endsWith('cmsh')) return await runCmsh(store, job.argv.slice(1), job.input ?? '');
    const answer = differs.answers?.[host]?.[text] ?? etcd.get(host)?.[text];
    if (answer !== undefined) return out(typeof answer === 'string' ? { stdout: answer } : answer);
    if (text === LOOK) return out(host === 'headnode' ? apiServer(members.map(urlOf).join(','), 7) : NO_API_SERVER);
    if (text === SETTINGS_COMMAND)
      return out({ stdout: settingsPrinted({ flags: [], state: runs(host) ? 'active' : 'inactive' }) });
    if (text.endsWith('/readyz')) return out({ stdout: 'ok' });
    if (text.startsWith('systemctl show ')) return out({ stdout: unit(runs(host)) });
    if (text.startsWith('df ')) return out({ stdout: 'Avail\n40000\n' });
    return out({ code: 1, stderr: job.argv[0] === 'stat' ? 'No such file or directory' : '' });
  };
  const connection = (host: string): Connection => ({
    execute: job => execute(host, job),
    readFile: async path =>
      path.endsWith('/boot_id')
        ? new TextEncoder().encode(`00000000-0000-0000-0000-000000000${host.slice(-3)}\n`)
        : encoded(differs.files?.[path]),
    writeFile: async () => {
      throw new Error('it can only be looked at');
    },
    close: async () => {},
  });
  const terminal = { isTTY: false, columns: 80, write: () => {} };
  const never = new AbortController().signal;
  const io: Io = {
    out: terminal,
    err: terminal,
    input: process.stdin,
    env: {},
    cwd: projectRoot,
    packageRoot: projectRoot,
    clock: realClock,
    user: 'root',
    random: bytes => '0'.repeat(2 * bytes),
    catchInterrupts: () => ({ stop: never, abort: never }),
  };
  const stop = new AbortController().signal;
  const eventSink = createEventSink(realClock, undefined, []);
  const parts = {
    id: 'r1',
    inventory,
    eventSink,
    interrupts: { stop, abort: stop },
    prompts: {},
    suggestions: { again: 'quorate run', status: 'quorate status', details: 'quorate runs show r1' },
  };
  const deps = runDeps(io, {
    ...parts,
    plan: { source: { name: '', text: '' }, plays: [] },
    options: { check: true, forks: 10 },
  });
  return {
    deps: { ...deps, connect: async host => connection(host.name) },
    asked,
    async planOf(playbook, inputs = {}) {
      const name = playbook.includes('\n') ? 'site.yml' : join('playbooks', playbook);
      const files = { ...readOptions(io), inventory };
      const read = (path: string) =>
        path === 'site.yml' && playbook.includes('\n') ? playbook : readText({ cwd: projectRoot })(path);
      const found = await analyzePlaybook(name, { ...files, readFile: read });
      const given = { source: { name: '-e', text: '' }, values: inputs };
      const plan =
        found.value && resolve(found.value, { inventory, inputs: given, limit: [], selection: { tags: [], skip: [] } });
      const diagnostics = [...found.diagnostics, ...(plan?.diagnostics ?? [])];
      if (!plan?.value || hasErrors(diagnostics)) throw new Error(JSON.stringify(diagnostics));
      return plan.value;
    },
  };
}

const encoded = (text: string | undefined) => (text === undefined ? undefined : new TextEncoder().encode(text));

function unit(active: boolean): string {
  const state = active
    ? ['ActiveState=active', 'SubState=running', 'MainPID=77']
    : ['ActiveState=inactive', 'SubState=dead', 'MainPID=0'];
  return ['LoadState=loaded', ...state, 'NRestarts=0', 'UnitFileState=enabled', 'Result=success', ''].join('\n');
}
