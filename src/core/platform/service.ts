/** The process of a service at one moment. */
export interface ServiceProcess {
  /** False if nothing is set up to run the service. */
  readonly exists: boolean;
  /**
   * The state: `active`, `activating`, `deactivating`, `inactive` or `failed`, or `unknown` if the host does not report
   * it.
   */
  readonly state: string;
  /** The service manager's own term for the state, such as `auto-restart`. */
  readonly detail: string;
  /** True if the service starts at boot. */
  readonly isEnabled: boolean;
  /** The process ID, or 0 if there is no process. */
  readonly pid: number;
  /** The number of times that the service was restarted automatically. */
  readonly restarts: number;
}

export type LogRange = { readonly lines: number } | { readonly minutes: number };

/** Shell commands that an operator can run on the service's host. */
export interface ServiceCommands {
  readonly status: string;
  /** Succeeds only while the service runs. */
  readonly isActive: string;
  /** Shows the last lines of the log. */
  readonly log: string;
  /** Shows the settings, and the files that hold them. */
  readonly settings: string;
  /** Restarts the service without waiting for it to come up. */
  readonly restart: string;
  /**
   * Resets the failure count, so that a service that has failed too often can start again. It is absent if the platform
   * has no such limit.
   */
  readonly forgetFailures?: string;
}

/** True if there is no process, and none is about to be started. */
export const isStopped = (state: string): boolean => state === 'inactive' || state === 'failed';
