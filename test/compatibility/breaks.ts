// What was changed on purpose since the last release. Each line has a pattern for the names that are gone, and words of
// the step in CHANGELOG.md that tells users what to do. The lists are emptied at each release.

export type Break = readonly [names: RegExp, step: string];

/** Commands, options, modules, inputs, schemas and exports, as `breaksOf` names them. */
export const surfaceBreaks: readonly Break[] = [
  [/^module async_status returns: (started|finished):integer$/, 'of a background task are booleans'],
  [/^codes: other-meaning$/, 'the notice `other-meaning` is gone'],
  [/\.(replacesProcess|mayComeLater|ifRunning)\b/, '`replacesProcess`, `mayComeLater` or `ifRunning`'],
];

/** The fields of JSON output, as `missingFields` names them. */
export const outputBreaks: readonly Break[] = [];

/** The playbooks of the last release whose copies do not work any more. */
export const playbookBreaks: readonly Break[] = [];

export const unlisted = (names: readonly string[], breaks: readonly Break[]): readonly string[] =>
  names.filter(name => !breaks.some(([pattern]) => pattern.test(name)));

export const unused = (breaks: readonly Break[], names: readonly string[]): readonly Break[] =>
  breaks.filter(([pattern]) => !names.some(name => pattern.test(name)));
