// Distinguishes real rsync errors from reports of files that vanished during the copy.

interface RsyncOutput {
  readonly code: number;
  readonly stderr: string;
}

/** With this exit status, rsync has left out some files, and may have skipped its deletions. */
export const PARTIAL_TRANSFER = 23;
const FILES_VANISHED = 24;

const SUMMARY = /^rsync (error|warning): /;
const VANISHED = /^(file|directory) has vanished: /;
/** rsync counts it as an error if a file vanishes just before its ACL or its extended attributes are read. */
const VANISHED_LATE = /^rsync: (\[sender\] )?get_(acl|xattr_\w+): .*: No such file or directory \(2\)$/;

const linesOf = ({ stderr }: RsyncOutput): readonly string[] => stderr.split('\n').filter(line => line !== '');

const isError = (line: string): boolean => ![SUMMARY, VANISHED, VANISHED_LATE].some(pattern => pattern.test(line));

/** True if rsync's only trouble was that files of the source vanished. */
export function onlyFilesVanished(out: RsyncOutput): boolean {
  if (out.code !== PARTIAL_TRANSFER) return out.code === FILES_VANISHED;
  const lines = linesOf(out);
  return lines.some(line => VANISHED_LATE.test(line)) && !lines.some(isError);
}

/** True if rsync could not set an ACL or an extended attribute, as with the labels of SELinux on NFS. */
export const lacksAttributes = (out: RsyncOutput): boolean =>
  out.code === PARTIAL_TRANSFER && /(rsync_xal_set|set_acl): .*: (Operation not|Permission denied)/.test(out.stderr);

/** Returns the first error, because the last line often says only "see previous errors". */
export function causeOf(out: RsyncOutput): string {
  const lines = linesOf(out);
  return lines.find(isError) ?? lines[0] ?? `status ${out.code}`;
}
