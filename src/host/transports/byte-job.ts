import type { Job } from '../../core/transport.ts';

/** A job whose input and output are bytes. */
export interface ByteJob extends Omit<Job, 'input'> {
  readonly input?: Buffer;
}

export interface ByteOut {
  readonly code: number;
  readonly stdout: Buffer;
  readonly stderr: Buffer;
  readonly durationMs: number;
}
