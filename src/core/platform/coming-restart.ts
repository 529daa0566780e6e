/** Something on a host that is going to stop or restart etcd or a host. */
export interface ComingRestart {
  /** `shutdown` and `job` concern the host itself. The command of a `timer` or a `process` may also reach others. */
  readonly kind: 'shutdown' | 'job' | 'timer' | 'process';
  /** Names it in a message, as in "the timer later.timer". */
  readonly what: string;
  /** How long ago it was set up. It is 0 if the host does not show that. */
  readonly ageMs: number;
  /** Undefined if the host does not show when it is due. */
  readonly dueInMs?: number | undefined;
  /** True if the whole host is known to boot again. */
  readonly reboots: boolean;
  /** The command that cancels it on its host. */
  readonly cancel?: string | undefined;
}
