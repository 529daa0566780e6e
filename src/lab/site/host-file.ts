/** A file, link or directory on one host. Parent directories get mode 0755 unless they are listed themselves. */
export type HostFile = {
  readonly path: string;
  /** The ID of the owner and of the group, if that is not root. */
  readonly owner?: number;
} & ({ readonly text: string; readonly mode?: number } | { readonly linkTo: string } | { readonly directory: number });
