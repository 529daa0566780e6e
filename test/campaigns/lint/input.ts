/** The contents of the files by path, and the paths that are passed to lint. */
export interface Input {
  readonly files: Readonly<Record<string, string>>;
  readonly paths: readonly string[];
  /** There must be an error. */
  readonly isBroken?: true;
}
