// A terminal of 80 × 24 on the head node of a practice cluster. tmux emulates it, so we read what a person would see.
import { randomUUID } from 'node:crypto';
import { execa } from 'execa';
import pRetry from 'p-retry';

const LAB = 'manual';
const PROMPT = /\n?\[root@headnode ~\]#$/;
const QUESTION = /Type\s+yes\s+or\s+no:$/;
const EXIT_CODE = /^exit code (\d+)$/m;
const POLLING = { retries: 2400, factor: 1, minTimeout: 250 };

export async function lab(command: string, ...words: readonly string[]): Promise<string> {
  const { stdout } = await execa('bin/quorate', ['lab', command, '--name', LAB, ...words]);
  return stdout;
}

/** Each terminal runs one command. It ends with its shell, at the latest when the cluster is removed. */
export class Terminal {
  readonly #server = `quorate-manual-${randomUUID()}`;

  static async start(command: string): Promise<Terminal> {
    const terminal = new Terminal();
    const shell = `env -u NO_COLOR -u CI bin/quorate lab shell --name ${LAB} headnode`;
    await terminal.#tmux('new-session', '-d', '-x', '80', '-y', '24', shell);
    await terminal.#poll(text => PROMPT.test(text));
    await terminal.#type(command);
    await terminal.#poll(text => text.includes('quorate'));
    return terminal;
  }

  /** Returns the text as soon as it matches, and throws if the command ends before that. */
  async waitFor(wanted: RegExp): Promise<string> {
    const text = await this.#poll(shown => wanted.test(shown) || PROMPT.test(shown));
    if (!wanted.test(text)) throw new Error(`the command has ended without showing ${wanted}:\n${text}`);
    return text;
  }

  /** Answers the confirmation prompt, and returns the text up to it. */
  async answer(word: 'yes' | 'no'): Promise<string> {
    const text = await this.waitFor(QUESTION);
    await this.#type(word);
    return text;
  }

  /** Waits for the end of the command. Another exit code throws, so that no page shows a failure by accident. */
  async finish(exitCode = 0): Promise<string> {
    const text = (await this.waitFor(PROMPT)).replace(PROMPT, '').trimEnd();
    await this.#type('echo "exit code $?"');
    const [, actual] = EXIT_CODE.exec(await this.#poll(shown => EXIT_CODE.test(shown))) ?? [];
    await this.#type('exit');
    if (Number(actual) !== exitCode) throw new Error(`the exit code is ${actual} instead of ${exitCode}:\n${text}`);
    return text;
  }

  withColours(): Promise<string> {
    return this.#capture('-e');
  }

  #poll(isReady: (text: string) => boolean): Promise<string> {
    return pRetry(async () => {
      // This option joins the lines that the terminal has wrapped.
      const text = await this.#capture('-J');
      if (!isReady(text)) throw new Error(`the terminal is stuck at:\n${text}`);
      return text;
    }, POLLING);
  }

  async #capture(option: string): Promise<string> {
    const text = await this.#tmux('capture-pane', option, '-p', '-S', '-');
    return text.replace(/ +$/gm, '').trimEnd();
  }

  async #type(line: string): Promise<void> {
    await this.#tmux('send-keys', line, 'Enter');
  }

  async #tmux(...words: readonly string[]): Promise<string> {
    const { stdout } = await execa('tmux', ['-u', '-f', '/dev/null', '-L', this.#server, ...words]);
    return stdout;
  }
}
