// Connects a playbook under test to its hosts. Every connection leads to an in-memory host, even the one to
// `localhost`.
import type { Where } from '../../core/event.ts';
import { Failure } from '../../core/failure.ts';
import { INPUT_FILE, type Out } from '../../core/host.ts';
import type { InventoryHost } from '../../core/inventory.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { Connection, Job } from '../../core/transport.ts';
import { GATHER_FACTS } from '../../host/scripts/gather-facts.ts';
import type { MemoryCluster } from '../../memory-cluster/cluster.ts';
import { type Exit, succeedsIf, UnknownOption } from '../../memory-cluster/commands/program.ts';
import { connect } from '../../memory-cluster/connection.ts';
import type { Machine } from '../../memory-cluster/machine.ts';
import { factsOf } from '../../memory-cluster/typed/facts.ts';
import { runTyped, scriptIn } from '../../memory-cluster/typed/shell.ts';
import { type Terminal, UnknownCommand } from '../../memory-cluster/typed/terminal.ts';
import { TestFailure } from '../problem.ts';
import type { WrittenStub } from '../schema.ts';
import { ANSWERED, FORESEEN, IS_ANSWERED, MADE_UP, TYPED } from './markers.ts';
import type { Stubs } from './stubs.ts';

export class TestHosts {
  readonly #cluster: MemoryCluster;
  readonly #answers: Stubs;
  /** The results of the jobs that were started, by host and ID. A job that has not ended has none. */
  readonly #records = new Map<string, Out | undefined>();
  /** The executions whose change has reached its host since it was announced, by host and task. */
  readonly #begun = new Set<string>();

  constructor(cluster: MemoryCluster, answers: Stubs) {
    this.#cluster = cluster;
    this.#answers = answers;
  }

  /** Notes that a run has announced a change, of which no command has been sent yet. */
  announce({ on, task }: Where): void {
    this.#begun.delete(`${on} ${task}`);
  }

  /** Returns what a person who checks the host would find: whether an interrupted change was made. */
  wasMade({ on, task }: Where): boolean {
    return this.#begun.has(`${on} ${task}`);
  }

  async connect(host: InventoryHost): Promise<Connection> {
    const machine = this.#machineOf(host);
    const connection = await connect(this.#cluster, machine.name);
    const keyOf = (id: string): string => `${host.name} ${id}`;
    return {
      ...connection,
      // Like real hosts, these keep a record of each job until they reboot, which a resume can read.
      directory: machine.bootId,
      recover: async ({ id, directory }) => {
        if (directory !== machine.bootId) return undefined;
        return this.#records.has(keyOf(id)) ? this.#records.get(keyOf(id)) : 'never';
      },
      execute: async job => {
        this.#records.set(keyOf(job.id), undefined);
        const [task, ofChange] = job.id.split('.do-');
        if (ofChange !== undefined) this.#begun.add(`${host.name} ${task}`);
        const out = await this.#execute(machine, connection, job);
        this.#records.set(keyOf(job.id), out);
        return out;
      },
    };
  }

  #machineOf({ name, address, connection }: InventoryHost): Machine {
    const machine = this.#cluster.findMachine(name) ?? this.#cluster.findMachine(address);
    if (connection === 'local' && machine?.folder === undefined) return this.#cluster.machines[0];
    if (machine) return machine;
    const hint = 'a test has only headnode, localhost, and node001 and so on';
    throw new TestFailure({ message: `the playbook connects to ${name}, which the test does not have`, hint });
  }

  async #execute(machine: Machine, connection: Connection, job: Job): Promise<Out> {
    const [mark = '', ...words] = job.argv;
    const terminal = this.#terminalOn(machine, job);
    if (![TYPED, ANSWERED, FORESEEN, IS_ANSWERED].includes(mark) && !job.argv.includes(GATHER_FACTS)) {
      const out = await inModel(connection, job);
      if ('code' in out) return out;
      return { ...(await runTyped(terminal, job.argv).catch(error => this.#lacks(error, job, out))), durationMs: 0 };
    }
    const startMs = this.#cluster.clock.now();
    // Run a no-op first, so that an unreachable or hung host does not answer.
    await connection.execute({ ...job, argv: ['true'] });
    let exit: Exit = { code: 0, stdout: factsOf(machine, startMs), stderr: '' };
    if (mark === TYPED) exit = await this.#runTyped(terminal, connection, words);
    const peek = () => this.#answers.peekForTask(machine.name, words.join(), JSON.parse(job.input ?? '{}'));
    if (mark === IS_ANSWERED) exit = succeedsIf(peek() !== undefined);
    if (mark === FORESEEN) {
      const { result, times, does } = peek() ?? {};
      const isUnchanged = result?.changed === false && (times ?? does) === undefined;
      exit = { code: 0, stdout: isUnchanged ? JSON.stringify(result) : '', stderr: '' };
    }
    if (mark === ANSWERED) {
      const answer = this.#answers.forModule(machine.name, words.join(), JSON.parse(job.input ?? '{}'));
      await this.#applyEffect(terminal, answer);
      exit = { code: 0, stdout: JSON.stringify(answer.result ?? {}), stderr: '' };
    }
    return { ...exit, durationMs: this.#cluster.clock.now() - startMs };
  }

  #terminalOn(machine: Machine, job: Job): Terminal {
    return {
      cluster: this.#cluster,
      machine,
      job,
      answer: async (argv, terminal) => {
        const answer = this.#answers.forCommand(terminal.machine.name, formsOf(argv));
        if (!answer) return undefined;
        await this.#applyEffect(terminal, answer);
        return { code: answer.rc ?? 0, stdout: answer.stdout ?? '', stderr: answer.stderr ?? '' };
      },
    };
  }

  async #runTyped(terminal: Terminal, connection: Connection, argv: readonly string[]): Promise<Exit> {
    const { job } = terminal;
    try {
      return await runTyped(terminal, argv);
    } catch (error) {
      if (!(error instanceof UnknownCommand)) throw error;
      if (job.environment?.[MADE_UP] !== undefined) {
        const out = await inModel(connection, { ...job, argv });
        return 'code' in out ? out : this.#lacks(error, job, out);
      }
      const [command = ''] = formsOf(error.argv);
      return this.#answers.fail(`\`${command}\` on ${error.host}`, { command, stdout: '' });
    }
  }

  /** Fails the trial for a command of quorate's own that the model lacks, and asks for an answer for its module. */
  #lacks(error: unknown, { environment }: Job, { lacks }: NotSimulated): never {
    if (!(error instanceof UnknownCommand)) throw error;
    const suggestion = environment?.[MADE_UP];
    if (suggestion === undefined) {
      const message = `the in-memory cluster lacks ${lacks}, which quorate needs on ${error.host}`;
      throw new TestFailure({ message, hint: 'run this test with --lab' });
    }
    const example: WrittenStub = JSON.parse(suggestion);
    const subject = Object.values(example.params ?? {}).map(value => ` for ${value}`);
    return this.#answers.fail(`the module ${example.module}${subject.join('')} on ${error.host}`, example);
  }

  async #applyEffect(terminal: Terminal, { does }: WrittenStub): Promise<void> {
    if (does === undefined) return;
    try {
      const { code, stderr } = await runTyped({ ...terminal, answer: async () => undefined }, ['sh', '-c', does]);
      if (code !== 0) throw new TestFailure({ message: `\`does: ${does}\` ended with ${code}: ${stderr.trim()}` });
    } catch (error) {
      if (!(error instanceof UnknownCommand)) throw error;
      throw new TestFailure({ message: `the in-memory cluster does not know \`${does}\`, which \`does\` names` });
    }
  }
}

interface NotSimulated {
  /** What the model would need for the command, such as "the option --exclude of rsync". */
  readonly lacks: string;
}

/** Runs a command as quorate sends it. */
async function inModel(connection: Connection, job: Job): Promise<Out | NotSimulated> {
  try {
    return await connection.execute(job);
  } catch (error) {
    if (error instanceof Failure) throw error;
    const cause = error instanceof Error ? error.cause : undefined;
    if (cause instanceof UnknownOption) return { lacks: `the option ${cause.option} of ${cause.program}` };
    return { lacks: `this use of ${job.argv[0]}` };
  }
}

/** Returns the ways in which an answer can name a command. Messages show the first. */
function formsOf(words: readonly string[]): readonly string[] {
  // The author has written `%s` for the file that `validate` checks.
  const argv = words.map(word => word.replaceAll(INPUT_FILE, '%s'));
  const script = scriptIn(argv);
  return [...(script === undefined ? [] : [script.trim()]), shellCommand(argv), argv.join(' ')];
}
