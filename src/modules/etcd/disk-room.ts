/** etcd writes its log in files of 64 MB, and always allocates the next one. */
const LOGS_MB = 128;

/** The room that a member needs for this many bytes of databases, and for its log. */
export const megabytesFor = (databaseBytes: number): number => Math.ceil(databaseBytes / 2 ** 20) + LOGS_MB;
