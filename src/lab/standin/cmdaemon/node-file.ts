export interface NodeFile {
  readonly path: string;
  readonly text: string;
  readonly mode: number;
  /** The name of its owner; by default root. */
  readonly user?: string | undefined;
  /** If true, an existing file is not overwritten. */
  readonly ifMissing?: true;
}
