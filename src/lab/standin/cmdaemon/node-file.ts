export interface NodeFile {
  readonly path: string;
  readonly text: string;
  readonly mode: number;
  /** Written only where there is no such file. */
  readonly ifMissing?: true;
}
