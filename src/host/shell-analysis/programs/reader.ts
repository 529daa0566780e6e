import type { OptionTable } from '../options.ts';

/** Describes the options and operands with which a program is read-only. */
export interface Reader {
  readonly options: OptionTable;
  /**
   * The allowed operands: any, none, or those that begin with a listed subcommand. A trailing `$` means that nothing
   * may follow the subcommand, so `$` alone allows a call without one.
   */
  readonly operands: 'any' | 'none' | readonly string[];
}

export const verbs = (text: string): readonly string[] => text.split('|').map(verb => verb.trim());
