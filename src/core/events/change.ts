/** One line of a change: "nodes: node001 → node001,node002". */
export interface Change {
  readonly what: string;
  /** With `-v`: the command with its values, if `what` has it as written. It is never written to the journal. */
  readonly withValues?: string;
  readonly before?: string;
  readonly after?: string;
  /**
   * The full contents before and after the change; a missing file is an empty string. They are set only with
   * `probe.diff`, and are never written to the journal.
   */
  readonly texts?: { readonly before: string; readonly after: string };
}
