import { INPUT_FILE } from '../../core/host.ts';
import { shellQuote } from '../../core/manual-steps.ts';

/**
 * An argument as shell text. By default a newline becomes `"$nl"`, which the driver defines, so that a whole command is
 * one line.
 */
export function quote(argument: string, newline = `'"$nl"'`): string {
  if (argument.includes('\0')) throw new Error('an argument of a command cannot hold a NUL byte');
  return shellQuote(argument, newline);
}

/** One argument, its `INPUT_FILE` replaced by the shell text `inputFile`, which must be quoted already. */
export function quoteArgument(argument: string, inputFile: string): string {
  if (!argument.includes(INPUT_FILE)) return quote(argument);
  return argument
    .split(INPUT_FILE)
    .map(part => (part === '' ? '' : quote(part)))
    .join(inputFile);
}
