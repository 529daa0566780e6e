import type { Diagnostic } from '../core/diagnostic.ts';
import type { Failure } from '../core/failure.ts';
import { visibleLine } from '../core/visible.ts';
import { withoutRepeats } from '../lint/repeats.ts';
import { exit, type Io, wantsColour } from './io.ts';

/** Prints findings to stderr with their source lines. The renderer is loaded only if there are findings. */
export async function printDiagnostics(io: Io, diagnostics: readonly Diagnostic[]): Promise<void> {
  if (diagnostics.length === 0) return;
  const { renderDiagnostics } = await import('./render-diagnostics.ts');
  io.err.write(renderDiagnostics(withoutRepeats(diagnostics), { colour: wantsColour(io.err, io.env) }));
}

/** Prints a problem and what helps to stderr. Returns the exit status for a command that was used wrongly. */
export function refuse(io: Pick<Io, 'err'>, message: string, hint: string | undefined): number {
  io.err.write(`quorate: ${message}\n${hint === undefined ? '' : `  → ${hint}\n`}`);
  return exit.usage;
}

/** Prints a failure's message, code and hint to stderr. */
export function printFailure(io: Pick<Io, 'err'>, { message, code, hint }: Failure): void {
  refuse(io, `${visibleLine(message)} [${code}]`, hint);
}
