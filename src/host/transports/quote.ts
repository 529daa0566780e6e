import { INPUT_FILE } from '../../core/host.ts';
import { shellQuote } from '../../core/manual-steps.ts';

/**
 * Quotes an argument for the shell. By default a newline becomes `"$nl"`, which the driver defines, so that a command
 * stays on one line.
 */
export function quote(argument: string, newline = `'"$nl"'`): string {
  if (argument.includes('\0')) throw new Error('an argument of a command cannot hold a NUL byte');
  return shellQuote(argument, newline);
}

/** Quotes an argument, replacing `INPUT_FILE` with `inputFile`, which must already be quoted. */
export function quoteArgument(argument: string, inputFile: string): string {
  if (!argument.includes(INPUT_FILE)) return quote(argument);
  return argument
    .split(INPUT_FILE)
    .map(part => (part === '' ? '' : quote(part)))
    .join(inputFile);
}
