// Supplies what baselines of versions 1 and 2 lack, or have under another name.

const OF_VERSION_1 = `
  file-not-found outside-file unreadable-file lint-limit yaml-syntax encrypted-value unquoted-expression
  empty-playbook unknown-keyword unknown-module no-module invalid-module unread-module several-modules
  unknown-parameter missing-parameter invalid-value boolean-string unknown-handler include-loop expression-syntax
  undefined-name unknown-filter unknown-test unknown-attribute type-mismatch unset-register unsure-result
  unmasked-secret hidden-name unused-name voter-added unwatched-promotion unverified-change parallel-change
  removed-before-added ignored-failure blind-retry unguarded-stop late-snapshot learner-snapshot overlay-left
  unchecked-delete secret-in-command readable-secret command-for-module unknown-input missing-input invalid-input
  invalid-inventory untrusted-file invalid-config invalid-ignore unused-ignore obsolete-baseline
`;

const ADDED_IN_VERSION_2 = `
  impossible-step refused-change missing-snapshot unprepared-start unsafe-overlay live-data unusable-copy
  wrong-peer-url wrong-node unfinished-procedure
`;

/** These versions do not list their lint rules, so they get those of the last release that wrote them. */
export const rulesOfOlderBaselines: ReadonlyMap<unknown, readonly string[]> = new Map([
  [1, OF_VERSION_1.trim().split(/\s+/)],
  [2, `${OF_VERSION_1} ${ADDED_IN_VERSION_2}`.trim().split(/\s+/)],
]);

/** An entry keeps the code with which it was written, because its fingerprint was computed from that. */
export const currentCode = (code: string): string => (code === 'outside-link' ? 'outside-file' : code);
