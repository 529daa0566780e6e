// The differences between the BCM releases that a lab can simulate.
export interface Release {
  readonly version: string;
  /** Whether the API servers are static pods, and not a unit on the head node. */
  readonly staticPods: boolean;
}

export const releases = {
  '9': { version: '9.2', staticPods: false },
  '10': { version: '10.0', staticPods: true },
  '11': { version: '11.0', staticPods: true },
} satisfies Record<string, Release>;

export type ReleaseName = keyof typeof releases;
