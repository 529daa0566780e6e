import { fstatSync, openSync, readFileSync, writeFile, writeFileSync } from 'node:fs';
import { safeTerminal } from '../cli/safe-terminal.ts';
import type { Terminal } from '../io/io.ts';

/** About one screen. */
const MAX_QUEUED_CHARACTERS = 4096;

/** The text that the terminal has not taken yet. Both standard streams share the queue, so that they keep their order. */
const queue: { readonly stream: NodeJS.WriteStream; readonly fd: number; text: string }[] = [];

/** Node's own writes to a terminal block the whole process, unlike those to a pipe. This one blocks another thread. */
function writeQueued(): void {
  const [first] = queue;
  if (!first) return;
  writeFile(first.fd, first.text, error => {
    queue.shift();
    if (error) first.stream.emit('error', error);
    writeQueued();
  });
}

/** Node's own stream does not notice if a full disk takes only a part of the text. */
function writeToFile(stream: NodeJS.WriteStream, fd: number, text: string): void {
  try {
    writeFileSync(fd, text);
  } catch (error) {
    process.nextTick(() => stream.emit('error', error));
  }
}

export function terminalOf(stream: NodeJS.WriteStream & { readonly fd?: number }): Terminal {
  const file = stream.fd !== undefined && fstatSync(stream.fd).isFile() ? stream.fd : undefined;
  let fd: number | undefined;
  return safeTerminal({
    isTTY: stream.isTTY === true,
    get columns() {
      return stream.columns ?? 80;
    },
    get rows() {
      return stream.rows;
    },
    write(text) {
      const waiting = queue.length > 1 ? queue.at(-1) : undefined;
      if (file !== undefined) writeToFile(stream, file, text);
      else if (fd === undefined) stream.write(text);
      else if (waiting?.fd === fd) waiting.text += text;
      else if (queue.push({ stream, fd, text }) === 1) writeQueued();
    },
    stopBlocking() {
      if (stream.isTTY) fd = stream.fd;
    },
    isBehind: () => queue.reduce((sum, { text }) => sum + text.length, 0) > MAX_QUEUED_CHARACTERS,
  });
}

/** Opens the controlling terminal, unless this is a job in the background, which the kernel would stop at a question. */
export function openTerminal(): Terminal | undefined {
  try {
    // The program's name, in parentheses, can contain anything.
    const [, , group, , , foregroundGroup] = readFileSync('/proc/self/stat', 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ');
    if (group !== foregroundGroup) return undefined;
    const { WriteStream } = process.getBuiltinModule('node:tty');
    // A write fails only after a hang-up, which its signal reports.
    return terminalOf(new WriteStream(openSync('/dev/tty', 'w')).on('error', () => {}));
  } catch {
    return undefined;
  }
}
