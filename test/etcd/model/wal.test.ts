import { describe, expect, test } from 'vitest';
import { findDamage } from '../../../src/etcd/model/restart/wal-damage.ts';
import { lastSegment, readWal } from '../../../src/etcd/model/wal.ts';

const NAME = '0000000000000000-0000000000000000.wal';

/** The beginning of a log that etcd 3.4.23 wrote: node003 of three, up to the election of the first leader. */
const written = Buffer.from(
  [
    'BAAAAAAAAIQIBBAAAAAAACAAAAAAAAAACAEQ+MGu0gIaFgipxJGqjqiavL0BENuclLPRkLr77gEOAAAAAAAAgggFELyd9LkMGgQI',
    'ABAAAAB0AAAAAAAAhAgCEPqTjI4LGmoIARABGAEiYggAEAAYyv7bitzLuOcQIlJ7ImlkIjoxMjExMTU0MjQyMTEyNzgyMTU0LCJw',
    'ZWVyVVJMcyI6WyJodHRwczovLzEwLjE0MS4wLjI6MjM4MCJdLCJuYW1lIjoibm9kZTAwMiJ9AAAAAHQAAAAAAACECAIQoabnkAka',
    'aggBEAEYAiJiCAAQABjA++uFy5fbmUoiUnsiaWQiOjUzNDY3MzY3NDAyOTM2MDY4NDgsInBlZXJVUkxzIjpbImh0dHBzOi8vMTAu',
    'MTQxLjAuMToyMzgwIl0sIm5hbWUiOiJub2RlMDAxIn0AAAAAdgAAAAAAAIIIAhDxvvTsBRpsCAEQARgDImQIABAAGKnEkaqOqJq8',
    'vQEiU3siaWQiOjEzNjUyNzc3OTk3ODE4OTQ2MDg5LCJwZWVyVVJMcyI6WyJodHRwczovLzEwLjE0MS4wLjM6MjM4MCJdLCJuYW1l',
    'Ijoibm9kZTAwMyJ9AAAQAAAAAAAAAAgDENP5pfYEGgYIARAAGAMYAAAAAAAAAAgDELTvhaICGg4IAhDK/tuK3Mu45xAYAxAAAAAA',
    'AAAACAIQrr327QEaBggAEAIYBA==',
  ].join(''),
  'base64',
);

/** etcd preallocates its log, so the file ends in zeros. */
const segment = (bytes: Uint8Array, more: readonly number[] = []): Uint8Array =>
  Uint8Array.from([...bytes, ...more, ...new Array<number>(512).fill(0)]);

/** A record of a type and its data, padded to eight bytes as etcd does. */
function record(type: number, data: readonly number[]): readonly number[] {
  const body = [0x08, type, 0x10, 0x00, 0x1a, data.length, ...data];
  const padding = (8 - (body.length % 8)) % 8;
  const top = padding === 0 ? 0 : 0x80 | padding;
  return [body.length, 0, 0, 0, 0, 0, 0, top, ...body, ...new Array<number>(padding).fill(0)];
}
const entry = (term: number, index: number) => record(2, [0x08, 0, 0x10, term, 0x18, index]);
const state = (term: number, commit: number) => record(3, [0x08, term, 0x10, 1, 0x18, commit]);

describe("reading a member's WAL", () => {
  const who = { memberId: 'bd786940e5446229', clusterId: 'eef6e88516650e5b' };

  test('returns its IDs, last index, term and commit index', () => {
    expect(readWal(NAME, segment(written))).toEqual({ ...who, lastIndex: 4, lastTerm: 2, term: 2, commit: 3 });
  });

  test('takes the entry written last as the end of the log, even if it overwrites higher indexes', () => {
    const more = [...entry(2, 5), ...entry(2, 6), ...state(3, 4), ...entry(3, 5)];
    expect(readWal(NAME, segment(written, more))).toEqual({ ...who, lastIndex: 5, lastTerm: 3, term: 3, commit: 4 });
  });

  test('ignores an entry that a crash has torn', () => {
    const firstSector = [
      0xe8, 3, 0, 0, 0, 0, 0, 0, 8, 2, 0x10, 1, 0x1a, 0xe1, 7, 8, 0, 0x10, 2, 0x18, 5, 0x22, 0xd8, 7,
    ];
    const torn = segment(written, [...firstSector, ...new Array(984).fill(0)]);
    expect(readWal(NAME, torn)).toEqual(readWal(NAME, segment(written)));
  });

  test('returns the current term even if it has no entry yet', () => {
    expect(readWal(NAME, segment(written, state(9, 4)))).toMatchObject({ lastTerm: 2, term: 9 });
  });

  test('takes the last index of a segment without entries from its file name', () => {
    const begun = segment(written.subarray(0, 80), state(7, 99));
    expect(readWal('0000000000000001-0000000000000064.wal', begun)).toMatchObject({ lastIndex: 99, lastTerm: 7 });
  });

  test.each([
    ['cut off in a record', written.subarray(0, 540)],
    ['a length beyond the end', segment(written, [0xff, 0xff, 0xff, 0, 0, 0, 0, 0])],
    ['an unknown kind of field', segment(written, [2, 0, 0, 0, 0, 0, 0, 0, 0x0d, 0])],
    ['empty', new Uint8Array()],
    ['no state', segment(written.subarray(0, 464))],
  ])('returns an error for invalid data: %s', (_why, bytes) => {
    expect(readWal(NAME, bytes)).toBeTypeOf('string');
  });

  test('the last segment is the one with the highest number', () => {
    const last = '000000000000000b-0000000000001388.wal';
    expect(lastSegment(['0.tmp', last, '000000000000000a-0000000000001000.wal', NAME, 'x.wal.broken'])).toBe(last);
    expect(lastSegment(['0.tmp'])).toBeUndefined();
  });
});

describe('the WAL checksums', () => {
  const damageIn = (bytes: Uint8Array) =>
    findDamage(async (position, length) =>
      Buffer.from(segment(bytes).subarray(position, position + Math.min(length, 100))),
    );

  test('of a log that etcd wrote are right', async () => {
    expect(await damageIn(written)).toBeUndefined();
  });

  test.each([
    ['length', 84],
    ['header', 88],
    ['data', 150],
  ])('show a record with a changed %s', async (_, at) => {
    expect(await damageIn(written.with(at, 0xff))).toBe(80);
  });

  test('do not count a write that a crash has cut short', async () => {
    expect(await damageIn(written.subarray(0, 512))).toBeUndefined();
  });
});
