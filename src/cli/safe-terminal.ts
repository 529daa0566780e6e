import { withEscapes } from '../core/visible.ts';
import type { Terminal } from '../io/io.ts';

/** Escape sequences that a write may contain: redrawing at its beginning, and the colours of `output/text/paint`. */
const REDRAW = /^\u001b\[(?:\d+A\r\u001b\[J|H\u001b\[2J)/;
const COLOUR = /\u001b\[(?:[12]|22|3[1-369])m/g;

/**
 * Programs that read a log while it is written interpret some lines as commands: GitHub's runner `::name::`, others
 * `##name[`.
 */
const LINE_COMMAND = /^([^\S\n\r\u2028\u2029]*):(?=:[^\n]*?::)/gm;
const ANYWHERE_COMMAND = /##(?=\w*\[)/g;

/**
 * Wraps a terminal so that escape sequences and log commands that a view did not remove are shown as text and have no
 * effect. The meaning of JSON does not change. All output goes through this function.
 */
export function safeTerminal(terminal: Terminal): Terminal {
  const safe = (text: string, what?: 'workflow-commands'): string => {
    if (terminal.isTTY) {
      const redraw = REDRAW.exec(text)?.[0] ?? '';
      return redraw + withEscapes(text.slice(redraw.length), COLOUR);
    }
    const shown = withEscapes(text);
    if (what === 'workflow-commands') return shown;
    return shown.replaceAll(LINE_COMMAND, '$1\\u003a').replaceAll(ANYWHERE_COMMAND, '#\\u0023');
  };
  return {
    ...terminal,
    get columns() {
      return terminal.columns;
    },
    get rows() {
      return terminal.rows;
    },
    write: (text, what) => terminal.write(safe(text, what)),
  };
}
