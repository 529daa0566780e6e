import type { Source } from '../core/source.ts';
import { yamlTokens } from '../language/syntax/locate.ts';

/** A comment in a YAML file, and the lines it refers to. */
export interface Comment {
  /** The text of the comment, including the `#`. */
  readonly text: string;
  readonly start: number;
  /**
   * The lines that the comment applies to, 1-based and inclusive. A trailing comment applies to its own line, and a
   * standalone one to the next line with content. A block scalar that starts on that line is included.
   */
  readonly lines: readonly [first: number, last: number];
}

/**
 * Finds the comments with the YAML library's lexer, so that a `#` in a quoted string or block scalar is not mistaken
 * for one.
 */
export function commentsOf(source: Source): readonly Comment[] {
  const { blocks, comments } = scan(source.text);
  const contentLines = nextContentLines(source.text.split('\n'));
  return comments.map(({ text, start, line }) => {
    const target = contentLines[line - 1] ?? line;
    return { text, start, lines: [target, blocks.get(target) ?? target] };
  });
}

/** Returns, for each line, the number of the first line with content at or after it. */
function nextContentLines(lines: readonly string[]): readonly number[] {
  const numbers = lines.map((_, i) => i + 1);
  for (let i = lines.length - 2; i >= 0; i -= 1) {
    if (/^\s*(#|$)/.test(lines[i] ?? '')) numbers[i] = numbers[i + 1] ?? i + 1;
  }
  return numbers;
}

function scan(text: string) {
  const comments: { text: string; start: number; line: number }[] = [];
  /** Maps the header line of each block scalar to its last line. */
  const blocks = new Map<number, number>();
  let line = 1;
  let header: number | undefined;
  for (const { type, text: token, at } of yamlTokens(text)) {
    const newlines = token.split('\n').length - 1;
    if (type === 'scalar') {
      if (header !== undefined) blocks.set(header, line + newlines - (token.endsWith('\n') ? 1 : 0));
      header = undefined;
    } else if (type === 'comment') comments.push({ text: token.trimEnd(), start: at, line });
    else if (type === 'block-scalar-header') header = line;
    line += newlines;
  }
  return { comments, blocks };
}
