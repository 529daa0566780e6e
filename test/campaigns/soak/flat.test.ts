import { describe, expect, test } from 'vitest';
import { randomFrom } from '../random.ts';
import { growing, type Measured, memoryOf, riseOf } from './flat.ts';

const PEAKS: Readonly<Record<string, number>> = { preflight: 79, snapshot: 83, 'add-member': 89, 'migrate-member': 92 };

/** Fifty scenarios in a random order, with realistic noise. `more` gives the extra memory use of each. */
function soak(more: (index: number) => number, seed: number, left: (index: number) => number = () => 0): Measured[] {
  const random = randomFrom(seed);
  const playbooks = Object.keys(PEAKS);
  return Array.from({ length: 50 }, (_, index) => {
    const playbook = playbooks[Math.floor(random() * playbooks.length)] ?? '';
    const peakMb = Math.round((PEAKS[playbook] ?? 0) + random() * 4 + more(index));
    return { playbook, end: 'goal', peakMb, left: { file: left(index), process: 0 } };
  });
}
const seeds = Array.from({ length: 20 }, (_, seed) => seed);

describe('memory use in a soak', () => {
  test.each(seeds)('counts as flat if it is only noisy (seed %i)', seed => {
    expect(memoryOf(soak(() => 0, seed))).toMatchObject({ flat: true });
  });

  test.each(seeds)('counts as growing if it rises by 0.15 MB per scenario (seed %i)', seed => {
    expect(memoryOf(soak(index => index * 0.15, seed))).toMatchObject({ flat: false });
  });

  test.each(seeds)('counts as growing if it jumps by 10 MB and stays there (seed %i)', seed => {
    expect(memoryOf(soak(index => (index < 25 ? 0 : 10), seed))).toMatchObject({ flat: false });
  });

  test('counts as flat if it falls', () => {
    const { flat, riseMb } = memoryOf(soak(index => -index * 0.3, 1));
    expect(flat).toBe(true);
    expect(riseMb).toBeLessThan(-5);
  });

  test('counts as flat despite one outlier and scenarios without a measurement', () => {
    const all = soak(() => 0, 3).map((one, index) => ({
      ...one,
      peakMb: index === 40 ? 180 : index < 5 ? 0 : one.peakMb,
    }));
    expect(memoryOf(all)).toMatchObject({ flat: true });
  });

  test('counts as flat if a larger playbook merely runs later', () => {
    const all = soak(() => 0, 3).filter(
      ({ playbook }, index) => playbook !== (index < 25 ? 'migrate-member' : 'preflight'),
    );
    expect(memoryOf(all)).toMatchObject({ flat: true });
    // Treated as a single series, the same data would show a rise.
    expect(memoryOf(all.map(one => ({ ...one, playbook: 'any' }))).riseMb).toBeGreaterThan(memoryOf(all).riseMb + 3);
  });

  test('counts as flat if the later scenarios merely include resumes', () => {
    const all = soak(() => 0, 5).map((one, index) =>
      index >= 25 ? { ...one, end: 'resumed', peakMb: one.peakMb + 14 } : one,
    );
    expect(memoryOf(all)).toMatchObject({ flat: true });
    // Treated as a single series, the same data would show a rise.
    expect(memoryOf(all.map(one => ({ ...one, end: 'goal' })))).toMatchObject({ flat: false });
    const leaking = all.map((one, index) => ({ ...one, peakMb: one.peakMb + index * 0.3 }));
    expect(memoryOf(leaking)).toMatchObject({ flat: false });
  });

  test('has its growth reported in MB over all scenarios', () => {
    const all = Array.from({ length: 50 }, (_, index) => ({
      playbook: 'verify',
      end: 'goal',
      peakMb: 80 + index * 0.2,
      left: {},
    }));
    expect(memoryOf(all).riseMb).toBeCloseTo(9.8);
    expect(memoryOf(all).medianMb).toBeCloseTo(84.9);
  });

  test('is not judged with fewer than 20 scenarios', () => {
    expect(memoryOf(soak(index => index * 10, 1).slice(0, 19))).toMatchObject({ flat: true });
    expect(memoryOf(soak(index => index * 10, 1).slice(0, 20))).toMatchObject({ flat: false });
  });
});

describe('the check for leftovers that accumulate in a soak', () => {
  test.each([
    ['nothing', () => 0, []],
    ['always the same', () => 3, []],
    ['once in a while, and gone again', (index: number) => (index % 7 === 0 ? 4 : 0), []],
    ['one more every ten scenarios', (index: number) => Math.floor(index / 10), ['file']],
    ['one more in each', (index: number) => index, ['file']],
    ['less and less', (index: number) => 50 - index, []],
  ])('%s', (_, left, kinds) => {
    expect(growing(soak(() => 0, 1, left))).toEqual(kinds);
  });
});

test('the growth of a series is estimated from the median of all slopes', () => {
  const rise = (...values: number[]) =>
    riseOf(
      values,
      value => value,
      () => true,
    );
  expect(rise()).toBe(0);
  expect(rise(5)).toBe(0);
  expect(rise(1, 3, 5, 7)).toBe(6);
  expect(rise(1, 3, 90, 7)).toBe(6);
});
