// Pure functions that decide whether a measurement stays flat over a series of scenarios.

/** The measurements of one scenario. */
export interface Measured {
  readonly playbook: string;
  /** How the scenario ended. This matters because a resume also reads the journal. */
  readonly end: string;
  /** The peak memory of any quorate process, in MB, or 0 if all were killed. */
  readonly peakMb: number;
  /** The number of new leftovers on all hosts, by kind. */
  readonly left: Readonly<Record<string, number>>;
}

/**
 * The allowed rise in memory over all scenarios, as a share of the median: 4 MB of 85, or under 0.1 MB in each of fifty
 * scenarios. Noise accounts for 1 or 2 MB.
 */
const MOST_RISE = 0.05;
/** One more leftover within this many scenarios counts as a rise. */
const LEAST_RISE = 20;
/** With fewer scenarios, the noise is larger than the trend. */
const FEWEST = 20;

/**
 * Estimates the rise from the first to the last scenario from the median slope of all comparable pairs (Theil–Sen), so
 * that neither an outlier nor the order of the scenarios looks like a rise. Returns 0 if no pair is comparable.
 */
export function riseOf<T>(
  measures: readonly T[],
  value: (one: T) => number,
  comparable: (a: T, b: T) => boolean,
): number {
  const slopes = measures.flatMap((early, from) =>
    measures
      .slice(from + 1)
      .flatMap((late, gap) => (comparable(early, late) ? [(value(late) - value(early)) / (gap + 1)] : [])),
  );
  return medianOf(slopes) * Math.max(0, measures.length - 1);
}

/** The trend of memory use. Only runs of the same playbook that ended in the same way are compared. */
export function memoryOf(measured: readonly Measured[]): {
  readonly medianMb: number;
  readonly riseMb: number;
  readonly flat: boolean;
} {
  const tells = ({ peakMb }: Measured) => peakMb > 0;
  const medianMb = medianOf(measured.filter(tells).map(({ peakMb }) => peakMb));
  const riseMb = riseOf(
    measured,
    ({ peakMb }) => peakMb,
    (a, b) => a.playbook === b.playbook && wayOf(a) === wayOf(b) && tells(a) && tells(b),
  );
  return { medianMb, riseMb, flat: measured.length < FEWEST || riseMb <= medianMb * MOST_RISE };
}

/** A fault that found nothing to harm disturbed nothing. */
const wayOf = ({ end }: Measured): string => (end === 'not struck' ? 'goal' : end);

/** Returns the kinds of leftover that keep growing. */
export function growing(measured: readonly Measured[]): readonly string[] {
  const kinds = new Set(measured.flatMap(({ left }) => Object.keys(left)));
  return [...kinds].filter(kind => {
    const of = ({ left }: Measured) => left[kind] ?? 0;
    return measured.length >= FEWEST && riseOf(measured, of, () => true) * LEAST_RISE >= measured.length;
  });
}

function medianOf(numbers: readonly number[]): number {
  const sorted = numbers.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const upper = sorted[middle] ?? 0;
  return sorted.length % 2 === 1 ? upper : (upper + (sorted[middle - 1] ?? upper)) / 2;
}
