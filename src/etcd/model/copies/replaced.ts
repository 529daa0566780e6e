/** The folder, inside that of the snapshots, in which runs save the old data that they replace or give up. */
export const REPLACED = 'replaced';
