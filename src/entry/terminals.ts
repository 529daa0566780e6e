import { openSync, readFileSync } from 'node:fs';
import { safeTerminal } from '../cli/safe-terminal.ts';
import type { Terminal } from '../io/io.ts';

export function terminalOf(stream: NodeJS.WriteStream): Terminal {
  return safeTerminal({
    isTTY: stream.isTTY === true,
    get columns() {
      return stream.columns ?? 80;
    },
    get rows() {
      return stream.rows;
    },
    write: text => {
      stream.write(text);
    },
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
