// The differences between the BCM releases that a lab can simulate.
export type ReleaseName = '9' | '10' | '11';

export interface Release {
  readonly name: ReleaseName;
  readonly version: string;
  /** Whether the API servers are static pods, and not a unit on the head node. */
  readonly staticPods: boolean;
}

export const releases = {
  '9': { name: '9', version: '9.2', staticPods: false },
  '10': { name: '10', version: '10.0', staticPods: true },
  '11': { name: '11', version: '11.0', staticPods: true },
} satisfies Record<ReleaseName, Release>;
