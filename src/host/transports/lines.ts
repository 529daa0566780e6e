/** The line length limit. Longer lines are dropped, because a host could exhaust the memory with one. */
const MAX_LINE_BYTES = 2 ** 28;

/**
 * Returns a function that consumes a stream's chunks and calls `onLine` with each complete line, without its newline.
 */
export function lineReader(onLine: (line: Buffer) => void): (chunk: Buffer) => void {
  let parts: Buffer[] = [];
  let kept = 0;
  return chunk => {
    let from = 0;
    for (let end = chunk.indexOf(10); end >= 0; end = chunk.indexOf(10, from)) {
      const rest = chunk.subarray(from, end);
      onLine(parts.length === 0 ? rest : Buffer.concat([...parts, rest]));
      parts = [];
      kept = 0;
      from = end + 1;
    }
    kept += chunk.length - from;
    if (kept > MAX_LINE_BYTES) parts = [];
    else if (from < chunk.length) parts.push(chunk.subarray(from));
  };
}
