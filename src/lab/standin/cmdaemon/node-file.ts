export interface NodeFile {
  readonly path: string;
  readonly text: string;
  readonly mode: number;
  /** If true, an existing file is not overwritten. */
  readonly ifMissing?: true;
}
