/** The space for the write-ahead log. etcd writes it in files of 64 MB, and always preallocates the next one. */
const LOGS_MB = 128;

/** Returns the disk space in megabytes that a member needs for databases of this size plus its write-ahead log. */
export const megabytesFor = (databaseBytes: number): number => Math.ceil(databaseBytes / 2 ** 20) + LOGS_MB;
