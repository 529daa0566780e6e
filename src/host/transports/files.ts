import { Failure } from '../../core/failure.ts';
import { WRITE_FILE } from '../scripts/write-file.ts';
import type { ByteJob, ByteOut } from './byte-job.ts';

const NO_FILE = 44;
/** The size limit for reading a file. It must allow for a member's write-ahead log, which can be 64 MiB or larger. */
const MAX_BYTES = 256 * 2 ** 20;
/**
 * Prints a line that names the encoding, then the file. Large files are compressed, because output is held in the
 * host's memory and sent in base64, and a member's log is 64 MiB of mostly zeros.
 */
const READ = `
[ -e "$1" ] || exit ${NO_FILE}
size=$(wc -c < "$1" 2>/dev/null)
if [ "\${size:-0}" -gt ${1024 * 1024} ] && command -v gzip > /dev/null; then
  echo "packed $size"
  exec gzip -1 -c -- "$1"
fi
echo plain
exec cat -- "$1"`;

/** Reads and writes files on a host by running ordinary jobs. */
export class Files {
  readonly #host: string;
  readonly #run: (job: ByteJob) => Promise<ByteOut>;
  readonly #unique: string;
  #count = 0;

  constructor(host: string, unique: string, run: (job: ByteJob) => Promise<ByteOut>) {
    this.#host = host;
    this.#unique = unique;
    this.#run = run;
  }

  async read(path: string, signal: AbortSignal): Promise<Uint8Array | undefined> {
    const out = await this.#script(READ, [absolute(path)], signal);
    if (out.code === NO_FILE) return undefined;
    if (out.code !== 0) throw this.#failure('read', path, out);
    const end = out.stdout.indexOf('\n');
    const [how, size] = out.stdout.toString('latin1', 0, end).split(' ');
    const bytes = out.stdout.subarray(end + 1);
    return how === 'packed' ? await this.#unpack(path, bytes, Number(size)) : bytes;
  }

  async write(path: string, bytes: Uint8Array, mode: number, signal: AbortSignal): Promise<void> {
    // All hosts get the same bytes, so this is a view of them and not a copy.
    const input = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    const out = await this.#script(WRITE_FILE, [absolute(path), mode.toString(8)], signal, input);
    if (out.code !== 0) throw this.#failure('write', path, out);
  }

  /**
   * Decompresses into one buffer of the reported size, with room for a file that has grown. The output is limited,
   * because a small reply could expand to terabytes.
   */
  async #unpack(path: string, bytes: Uint8Array, size: number): Promise<Uint8Array> {
    const { gunzipSync } = await import('node:zlib');
    const chunkSize = 65_536 + (size > 0 && size < MAX_BYTES ? size : 0);
    try {
      return gunzipSync(bytes, { chunkSize, maxOutputLength: MAX_BYTES });
    } catch (cause) {
      const why = cause instanceof RangeError ? 'it has more than 256 MiB' : 'it came damaged';
      throw new Failure('command-failed', `${this.#host}: cannot read ${path}: ${why}`, { cause });
    }
  }

  #script(text: string, args: readonly string[], signal: AbortSignal, input?: Buffer): Promise<ByteOut> {
    this.#count += 1;
    const job: ByteJob = { id: `file-${this.#unique}-${this.#count}`, argv: ['sh', '-c', text, 'sh', ...args], signal };
    return this.#run(input === undefined ? job : { ...job, input });
  }

  #failure(verb: string, path: string, out: ByteOut): Failure {
    const why = out.stderr.toString().trim().split('\n').at(-1) || `status ${out.code}`;
    return new Failure('command-failed', `${this.#host}: cannot ${verb} ${path}: ${why}`);
  }
}

function absolute(path: string): string {
  if (!path.startsWith('/')) throw new Failure('invalid-value', `the path of a file must begin with /: ${path}`);
  return path;
}
