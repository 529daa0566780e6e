// What was changed on purpose since the last release. Each line has a pattern for the names that are gone, and words of
// the step in CHANGELOG.md that tells users what to do. The lists are emptied at each release.

export type Break = readonly [names: RegExp, step: string];

/** Commands, options, modules, inputs, schemas and exports, as `breaksOf` names them. */
export const surfaceBreaks: readonly Break[] = [
  [/^module etcd_status returns: (standing|quorum_status\.margin)\b/, '`quorum_status.spare_voters`'],
  [/^event [\w-]+: .*\.(standing|margin)\b/, '`quorumStatus`, `spareVoters`'],
  [/^quorate\.yml rules: outside-link$/, '`outside-file`'],
  [/^quorate\.yml: semantics=/, 'Delete `semantics` from'],
  [/^module file: follow default true$/, '`follow: true`'],
  [/^module api_server_members: manifests default/, '`-e api_manifests=regenerate`'],
  [/^module etcd_health: min_version default/, '`min_version: 3.4.4`'],
  [/^module rsync_dir: delete default/, '`delete: true`'],
];

/** The fields of JSON output, as `missingFields` names them. */
export const outputBreaks: readonly Break[] = [
  [/\.(standing|margin)\b/, '`quorumStatus`, `spareVoters`'],
  [/^status-\w+: \.(findings|remedy)\b/, '`causes`, `notes` and `advice`'],
  [/^plan: \.(yes\.course|simulation\.untold)/, '`yes.changes`, `undecided` and `undecidedAnew`'],
  [/^runs-show: \.consents\b/, '`confirmations`'],
];

/** The playbooks of the last release whose copies do not work any more. */
export const playbookBreaks: readonly Break[] = [
  [/^(renew-certificate on |schedule-snapshots on bcm$)/, '`hostvars[HOST].quorate_address`'],
];

export const unlisted = (names: readonly string[], breaks: readonly Break[]): readonly string[] =>
  names.filter(name => !breaks.some(([pattern]) => pattern.test(name)));

export const unused = (breaks: readonly Break[], names: readonly string[]): readonly Break[] =>
  breaks.filter(([pattern]) => !names.some(name => pattern.test(name)));
