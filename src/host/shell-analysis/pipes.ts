import type { SimpleCommand } from './shell.ts';
import { decodeEscapes } from './shell-words.ts';

/** The maximum number of pipeline stages, such as `cat`, through which a command's input is traced. */
const MAX_PIPE_STAGES = 10;

/** Returns a command's stdin, if the script reveals it. */
export function inputOf({ input, pipedFrom }: SimpleCommand): string | undefined {
  let from = pipedFrom;
  for (let at = 0; input === undefined && from && at < MAX_PIPE_STAGES; at += 1) {
    const [program = '', ...args] = from.words;
    if (/^(echo|printf)$/.test(program)) return decodeEscapes(args.filter(word => !/^-[neE]+$/.test(word)).join(' '));
    if (!/^(cat|tee)$/.test(program)) return undefined;
    if (from.input !== undefined) return from.input;
    from = from.pipedFrom;
  }
  return input;
}

/** Formats the earlier commands of a pipeline as a command substitution, so that their names and paths stay visible. */
export function pipeOf({ pipedFrom }: SimpleCommand): string {
  const commands: string[] = [];
  for (let from = pipedFrom; from && commands.length < MAX_PIPE_STAGES; from = from.pipedFrom)
    commands.unshift(from.words.join(' '));
  return `$(${commands.join(' | ')})`;
}
