import type { Progress } from '../../core/host.ts';
import type { DatabaseFile } from '../../etcd/model/contents/scan.ts';

export interface Origin {
  /** The snapshot's name in the output. */
  readonly name: string;
  /** False for a bare copy of `member/snap/db`, in which damaged values go unnoticed. */
  readonly hasChecksum: boolean;
}

export type Reader<T> = (file: DatabaseFile, origin: Origin) => Promise<T>;

export interface Watcher {
  readonly stop: AbortSignal;
  progress(progress: Progress): void;
}
