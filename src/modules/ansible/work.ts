import type { Json } from '../../core/value.ts';

/** The module that does the work of a task, and its parameters. */
export interface ModuleInvocation {
  readonly module: string;
  readonly params: Readonly<Record<string, Json>>;
  /** If set, the module runs on this host, without `become`, instead of on the task's host. */
  readonly on?: string;
}
