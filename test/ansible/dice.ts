import { randomFrom } from '../../src/runner/recovery/simulation/random.ts';

/** Random choices that a seed determines. */
export class Dice {
  readonly #next: () => number;

  constructor(seed: number) {
    this.#next = randomFrom(seed);
  }

  chance(share: number): boolean {
    return this.#next() < share;
  }

  shuffled<T>(items: readonly T[]): readonly T[] {
    return items
      .map(item => ({ item, place: this.#next() }))
      .toSorted((a, b) => a.place - b.place)
      .map(({ item }) => item);
  }

  some<T>(items: readonly T[], least: number, most: number): readonly T[] {
    return this.shuffled(items).slice(0, least + Math.floor(this.#next() * (most - least + 1)));
  }

  /** Returns one of the entries with the given probability. */
  maybe(share: number, key: string, values: readonly unknown[]): Readonly<Record<string, unknown>> {
    return this.chance(share) ? { [key]: this.shuffled(values)[0] } : {};
  }
}
