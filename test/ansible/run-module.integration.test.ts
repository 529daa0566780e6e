// Packed modules on this machine. The programs are plain Python, so no ansible-core is needed.
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { type Host, INPUT_FILE, type RunOptions } from '../../src/core/host.ts';
import type { Connection } from '../../src/core/transport.ts';
import { runPacked } from '../../src/modules/ansible/run-module.ts';
import { localHost } from '../support/local-host.ts';
import { runName } from '../support/processes.ts';

let connection: Connection;
let host: Host;
const inputs: string[] = [];

beforeAll(async () => {
  const local = await localHost(runName('ansible'));
  const known = new Map<string, Promise<unknown>>();
  connection = local.connection;
  host = {
    ...local.host,
    memo: <T>(key: string, compute: () => Promise<T>) => {
      const kept = known.get(key) ?? compute();
      known.set(key, kept);
      return kept as Promise<T>;
    },
  };
});
afterAll(() => connection.close());

const start = (argv: readonly string[], options: RunOptions) => {
  inputs.push(options.input ?? '');
  return host.run(argv, { ...options, ...limits, environment });
};
const environment: Record<string, string> = {};
const limits: { timeoutMs?: number } = {};
const WAIT = { timeout: 10_000 };

/** Runs Python code as a module. */
const run = (program: string, params = {}) => {
  const packed = {
    id: Buffer.from(program).toString('hex').slice(-40),
    program,
    options: { _ansible_version: '2.14' },
  };
  return runPacked(packed, params, { name: 'greet', host, start, check: true });
};

describe('a packed Ansible module', () => {
  const echo = 'import json; print(json.dumps({"params": json.loads(ansible_params)["ANSIBLE_MODULE_ARGS"]}))';

  test('gets its parameters on a second run too, without its program being sent again', async () => {
    inputs.length = 0;
    expect(await run(echo, { name: 'é "quoted"\n$x' })).toMatchObject({
      params: { name: 'é "quoted"\n$x', _ansible_check_mode: true, _ansible_version: '2.14' },
    });
    expect(await run(echo, { name: 'b' })).toMatchObject({ params: { name: 'b' } });
    expect(inputs.map(input => input.includes('import json'))).toEqual([true, false]);
  });

  test('can be a program in another language, which gets a file with its parameters', async () => {
    const launcher = await readFile('ansible-bridge/launcher.py', 'utf8');
    const launched = async (source: string, params: Readonly<Record<string, string>>) => {
      const content = JSON.stringify(Buffer.from(source).toString('base64'));
      const wantsJson = source.includes('WANT_JSON') ? 'True' : 'False';
      return await run(
        `${launcher}\n\nlaunch_program(${content}, ${wantsJson}, ansible_folder, ansible_params)\n# program of ${source.length}\n`,
        params,
      );
    };
    const shell = '#!/bin/sh\n. "$1"\nprintf \'noise\\n{"said": "%s"}\\n\' "$name"\n';
    expect(await launched(shell, { name: "two words; it's $HOME" })).toMatchObject({ said: "two words; it's $HOME" });
    const json = '#!/bin/sh\n# WANT_JSON\nprintf \'{"given": %s}\' "$(cat "$1")"\n';
    expect(await launched(json, { name: 'é' })).toMatchObject({ given: { name: 'é' } });
    await expect(launched('#!/bin/sh\nexit 3\n', {})).rejects.toThrow('ended with status 3');
  });

  test('is sent again if the host no longer has it', async () => {
    await run(`${echo} # a`);
    await host.run(['sh', '-c', `rm -f -- "$(dirname -- "$1")"/*.ansible`, 'sh', INPUT_FILE]);
    expect(await run(`${echo} # a`, { name: 'again' })).toMatchObject({ params: { name: 'again' } });
  });

  describe('that can fork from the process of an earlier module', () => {
    const program = `import atexit, json, os, sys, time
ansible_ready()
given = json.loads(ansible_params)["ANSIBLE_MODULE_ARGS"]
if given.get("kill"): os.kill(os.getppid() if given["kill"] == "parent" else os.getpid(), 9)
if given.get("escapes"): os.setsid()
if given.get("file"):
    sys.left_open = open(given["file"], "w")
    atexit.register(sys.left_open.write, "written")
time.sleep(given.get("sleep", 0))
print(json.dumps({"pid": os.getpid(), "parent": os.getppid(), "group": os.getpgrp(), "folder": os.getcwd(),
    "variable": os.environ.get("COLOUR"), "mask": os.umask(0)}))`;
    /** Waits until there is a parent process to fork from, and then runs the module. */
    const runForked = async (params = {}) => {
      await vi.waitFor(async () => expect((await run(program)).parent).toBe((await run(program)).parent), WAIT);
      return await run(program, params);
    };

    test('gets the same working directory and umask each time, in its own process group', async () => {
      const [first, second] = [await runForked(), await run(program)];
      expect(second).toMatchObject({ parent: first.parent, folder: first.folder, mask: first.mask });
      expect(second.group).not.toBe(first.group);
    });

    test('does not fork if its environment differs', async () => {
      await runForked();
      environment.COLOUR = 'green';
      expect(await run(program)).toMatchObject({ variable: 'green' });
      delete environment.COLOUR;
      expect(await run(program)).toMatchObject({ variable: null });
    });

    test.each(['itself', 'parent'])('fails if %s is killed, and the next module still runs', async kill => {
      await expect(runForked({ kill, sleep: 60 })).rejects.toMatchObject({
        message: 'greet ended with status 137 (killed) and without a result',
      });
      expect(await run(program)).toMatchObject({ changed: false });
    });

    test('ends as Python does: its exit handlers run, and its files are flushed', async () => {
      await using folder = await mkdtempDisposable(join(tmpdir(), 'quorate-fork-'));
      const file = join(folder.path, 'left-open');
      await runForked({ file });
      expect(await readFile(file, 'utf8')).toBe('written');
    });

    test('that outlives its timeout does not hold up the next one', async () => {
      const { parent } = await runForked();
      limits.timeoutMs = 300;
      await expect(run(program, { escapes: true, sleep: 5 })).rejects.toMatchObject({ code: 'timed-out' });
      delete limits.timeoutMs;
      expect((await run(program)).parent).not.toBe(parent);
    });

    test("is stopped at the task's timeout", async () => {
      await runForked();
      limits.timeoutMs = 300;
      await expect(run(program, { sleep: 60 })).rejects.toMatchObject({ code: 'timed-out' });
      delete limits.timeoutMs;
      expect(await run(program)).toMatchObject({ changed: false });
    });
  });

  test.each([
    ['fails', 'print(\'{"failed": true, "msg": "no space"}\')', 'greet failed: no space'],
    [
      'ends without a result',
      'import sys; sys.exit("not today")',
      'greet ended with status 1 and without a result: not today',
    ],
    ['crashes', 'raise ValueError("a defect")', 'greet ended with status 1 and without a result: ValueError: a defect'],
    ['is killed', 'import os; os.kill(os.getpid(), 9)', 'greet ended with status 137 (killed) and without a result'],
    ['prints half a result', 'print("{")', 'greet ended with status 0 and without a result: {'],
  ])('that %s fails its task with a clear message', async (_, program, message) => {
    await expect(run(program)).rejects.toMatchObject({ code: 'task-failed', message });
  });

  test('that leaves a process behind does not wait for it', async () => {
    const program = 'import subprocess; subprocess.Popen(["sleep", "5"]); print("{}")';
    expect(await run(program)).toEqual({ changed: false });
  });

  test("fails clearly if the host's Python is too old for ansible-core", async () => {
    const launcher = await readFile(new URL('../../ansible-bridge/launcher.py', import.meta.url), 'utf8');
    const program = `${launcher}
os.makedirs(ansible_folder + "/new/ansible/module_utils")
for name in ("__init__.py", "module_utils/__init__.py", "module_utils/basic.py"):
    with open(ansible_folder + "/new/ansible/" + name, "w") as file: file.write("new syntax" if "basic" in name else "")
launch({"module_fqn": "a"}, "new", "", ansible_folder, ansible_params, ansible_ready)`;
    await expect(run(program)).rejects.toMatchObject({
      message: expect.stringMatching(/^greet failed: Python 3[\d.]+ is too old for this version of ansible-core$/),
    });
  });

  test('fails clearly if the host lacks the configured Python interpreter', async () => {
    const named = { ...host, setting: () => '/opt/python3' };
    const packed = { id: 'x', program: '', options: {} };
    await expect(runPacked(packed, {}, { name: 'greet', host: named, start, check: false })).rejects.toMatchObject({
      message: 'here has no /opt/python3, which ansible_python_interpreter names',
    });
  });

  test('fails clearly if the host has no Python', async () => {
    const without = (_argv: readonly string[], options: RunOptions) => host.run(['sh', '-c', 'exit 98'], options);
    const packed = { id: 'x', program: '', options: {} };
    await expect(runPacked(packed, {}, { name: 'greet', host, start: without, check: false })).rejects.toMatchObject({
      message: 'here has no Python, which greet needs',
    });
  });
});
