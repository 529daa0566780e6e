// Runs a user's command line as a shell does, with its variables and environment modules.
import { MODULE_ENVIRONMENT } from '../../host/read-command.ts';
import { type Exit, failed } from '../commands/program.ts';
import { filterOf } from './filters.ts';
import { type CommandLine, type Pipeline, parseLine, type Word, type WordPart } from './parse-line.ts';
import { followedBy, inModel, type Terminal, UnknownCommand } from './terminal.ts';

/** Runs one program. Throws `UnknownCommand`. */
type RunProgram = (terminal: Terminal, argv: readonly string[]) => Promise<Exit>;

/** A pipe or a substitution cannot be simulated, so an answer is needed for the whole line. */
class UnknownLine extends Error {}

export const isAssignment = (word: string): boolean => /^\w+=/.test(word);
const nameIn = (assignment: string): string => assignment.replace(/=.*/s, '');

export function withVariables(terminal: Terminal, assignments: readonly string[]): Terminal {
  const added = assignments.map(text => [nameIn(text), text.slice(text.indexOf('=') + 1)]);
  const environment = { ...terminal.job.environment, ...Object.fromEntries(added) };
  return { ...terminal, job: { ...terminal.job, environment } };
}

/** Returns undefined if the line needs a real shell. Throws `UnknownCommand` for a single command that is not known. */
export async function runLine(terminal: Terminal, text: string, runProgram: RunProgram): Promise<Exit | undefined> {
  const line = parseLine(text);
  try {
    return line && (await new Session(terminal, runProgram).run(line));
  } catch (error) {
    if (error instanceof UnknownLine) return undefined;
    throw error;
  }
}

/** The state of one shell process. */
class Session {
  #terminal: Terminal;
  readonly #runProgram: RunProgram;
  /** The last assignment of each variable that is not exported. */
  readonly #unexported = new Map<string, string>();
  #stopsAtErrors = false;
  #hasPipefail = false;
  /** The status of the last substitution in the present command, and the errors that all of them have printed. */
  #substituted = failed(0);

  constructor(terminal: Terminal, runProgram: RunProgram) {
    this.#terminal = terminal;
    this.#runProgram = runProgram;
  }

  async run(line: CommandLine): Promise<Exit> {
    let total = failed(0);
    for (const { commands, after } of line) {
      if (after === ';' && this.#stopsAtErrors && total.code !== 0) break;
      if ((after === '&&' && total.code !== 0) || (after === '||' && total.code === 0)) continue;
      total = followedBy(total, await this.#runPipeline(commands));
    }
    return total;
  }

  async #runPipeline([first = [], ...others]: Pipeline['commands']): Promise<Exit> {
    if (others.length === 0) return await this.#runCommand(first);
    const filters: ((input: string) => string)[] = [];
    for (const words of others) {
      const filter = filterOf(await this.#expand(words));
      if (!filter) throw new UnknownLine();
      filters.push(filter);
    }
    const { code, stdout, stderr } = await this.#inSubshell([{ commands: [first], after: ';' }]);
    return {
      code: this.#hasPipefail ? code : 0,
      stdout: filters.reduce((text, filter) => filter(text), stdout),
      stderr,
    };
  }

  async #runCommand(written: readonly Word[]): Promise<Exit> {
    this.#substituted = failed(0);
    const words = await this.#expand(written);
    const start = words.findIndex(word => !isAssignment(word));
    if (start < 0) {
      for (const assignment of words) this.#assign(assignment);
      return this.#substituted;
    }
    const terminal = withVariables(this.#terminal, words.slice(0, start));
    const exit = (await this.#runBuiltin(words)) ?? (await this.#runProgram(terminal, words.slice(start)));
    return followedBy(this.#substituted, exit);
  }

  async #runBuiltin([name, ...words]: readonly string[]): Promise<Exit | undefined> {
    if (name === 'module' && words[0] === 'load') return await this.#loadModule(words[1] ?? '');
    if (name === 'export') this.#export(words.map(word => this.#unexported.get(word) ?? word));
    else if (name === 'set') {
      this.#stopsAtErrors ||= /^-\w*e/.test(words[0] ?? '');
      this.#hasPipefail ||= words.includes('pipefail');
    } else return undefined;
    return failed(0);
  }

  async #loadModule(name: string): Promise<Exit> {
    const module = name === 'etcd' ? 'etcd/kube-default' : name;
    const loaded = (await inModel(this.#terminal, ['bash', '-c', MODULE_ENVIRONMENT, 'module', module])) ?? failed(1);
    this.#export(loaded.stdout.split('\0'));
    return { ...loaded, stdout: '' };
  }

  #export(words: readonly string[]): void {
    this.#terminal = withVariables(this.#terminal, words.filter(isAssignment));
  }

  #assign(assignment: string): void {
    const name = nameIn(assignment);
    if (Object.hasOwn(this.#terminal.job.environment ?? {}, name)) this.#export([assignment]);
    else this.#unexported.set(name, assignment);
  }

  async #expand(words: readonly Word[]): Promise<readonly string[]> {
    const expanded: string[] = [];
    for (const word of words) {
      let texts: readonly string[] = [''];
      for (const part of word) {
        const endings = await this.#expandPart(part, isAssignment(texts[0] ?? ''));
        texts = texts.flatMap(text => endings.map(ending => text + ending));
      }
      expanded.push(...texts);
    }
    return expanded;
  }

  async #expandPart(part: WordPart, isAssigned: boolean): Promise<readonly string[]> {
    if (part.kind === 'text') return part.alternatives;
    const exit = await this.#inSubshell(part.line);
    this.#substituted = followedBy(this.#substituted, { ...exit, stdout: '' });
    const output = exit.stdout.replace(/(?<!\n)\n+$/, '');
    // A shell would split such output into words, or drop it.
    if (!part.isQuoted && !isAssigned && !/^[^\s*?[]+$/.test(output)) throw new UnknownLine();
    return [output];
  }

  async #inSubshell(line: CommandLine): Promise<Exit> {
    try {
      return await new Session(this.#terminal, this.#runProgram).run(line);
    } catch (error) {
      throw error instanceof UnknownCommand ? new UnknownLine() : error;
    }
  }
}
