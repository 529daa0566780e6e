import { mapWithForm, pythonJson } from '../../core/ansible/forms.ts';
import { Failure } from '../../core/failure.ts';
import { INPUT_FILE, type Out, type Probe, type RunOptions } from '../../core/host.ts';
import type { Json } from '../../core/value.ts';
import { longCachedRead } from '../../host/read-cache.ts';
import { NO_PROGRAM, NO_PYTHON, PYTHON_PATH, RUN_ANSIBLE } from '../../host/scripts/run-ansible.ts';
import type { PackedModule } from './bridge.ts';
import { hasFailed, type ModuleResult, parseResult } from './module-result.ts';

/** The status of a program that SIGKILL ended. */
const KILLED = 137;

/** Matches the error that ansible-core or its launcher prints for an unsupported Python. */
const OLD_PYTHON = /^: (?:ansible-core requires a minimum of Python|Python [\d.]+ is too old)/;

/** Where and how a module runs. */
export interface Place {
  /** The module's name as written in the playbook. */
  readonly name: string;
  readonly host: Probe;
  /** Starts a command on the host. */
  readonly start: (argv: readonly string[], options: RunOptions) => Promise<Out>;
  /** True to run the module in Ansible's check mode. */
  readonly check: boolean;
}

/**
 * Runs a packed module on a host and returns its result. The program is uploaded only once per host. Throws Failure
 * `task-failed` if the module fails.
 */
export async function runPacked(
  { id, program, options }: PackedModule,
  params: Readonly<Record<string, Json>>,
  { name, host, start, check }: Place,
): Promise<ModuleResult> {
  const args = {
    ...mapWithForm(params, host.paramsForm),
    ...options,
    _ansible_check_mode: check,
    _ansible_diff: host.diff === true,
    // Without this option, the module writes its parameters to the host's log.
    _ansible_no_log: true,
    _ansible_remote_tmp: '/var/tmp',
  };
  const head = `${id}\n${pythonJson({ ANSIBLE_MODULE_ARGS: args })}\n`;
  // Use the configured interpreter only if it is a path. Values such as `auto` request automatic discovery.
  const named = host.setting('ansible_python_interpreter') ?? '';
  const python = PYTHON_PATH.test(named) ? named : '';
  const run = (input: string) =>
    start(['sh', '-c', RUN_ANSIBLE, 'sh', INPUT_FILE, python], { input, sharesSession: true });
  const first = {};
  const isFirst = (await longCachedRead(host, 'constant', `ansible ${id}`, async () => first)) === first;
  const out = await run(isFirst ? head + program : head);
  // The program can be missing because another task is still sending it, or because it was removed.
  const result = out.code === NO_PROGRAM ? await run(head + program) : out;
  if (result.code === NO_PYTHON && python !== '') {
    throw new Failure('task-failed', `${host.name} has no ${python}, which ansible_python_interpreter names`, {
      note: 'correct the variable, or remove it: quorate then finds Python by itself',
    });
  }
  return resultOf(result, name, host.name);
}

function resultOf(out: Out, name: string, host: string): ModuleResult {
  if (out.code === NO_PYTHON) {
    throw new Failure('task-failed', `${host} has no Python, which ${name} needs`, {
      choices: [
        {
          purpose: "Install it there (`command: dnf install -y python3`), or use a module of quorate's own",
          command: 'quorate doc',
        },
      ],
    });
  }
  const result = parseResult(out);
  if (!result) {
    const last = out.stderr.trim().split('\n').at(-1) || out.stdout.trim().split('\n').at(-1);
    const status = out.code === KILLED ? `${KILLED} (killed)` : out.code;
    throw new Failure(
      'task-failed',
      `${name} ended with status ${status} and without a result${last ? `: ${last}` : ''}`,
      {
        choices:
          out.code === KILLED
            ? [{ purpose: `To see on ${host} whether it needed too much memory`, command: 'journalctl -k -n 50' }]
            : [],
        result: { rc: out.code, stdout: out.stdout, stderr: out.stderr },
      },
    );
  }
  if (!hasFailed(result)) return result;
  const why = messageOf(result);
  const note =
    'name a newer Python of the host in `ansible_python_interpreter`, or run quorate with an older ansible-core';
  throw new Failure('task-failed', `${name} failed${why}`, { result, note: OLD_PYTHON.test(why) ? note : undefined });
}

function messageOf({ msg, exception }: ModuleResult): string {
  const text = msg ?? exception;
  if (text === undefined || text === '') return '';
  return `: ${typeof text === 'string' ? text.trim() : JSON.stringify(text)}`;
}
