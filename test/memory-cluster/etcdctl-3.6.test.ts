// No regular test has a real etcd 3.6, so the model is compared with what etcdctl 3.6.14 has printed for one member.
import { expect, test } from 'vitest';
import { memorySide } from './etcdctl-sides.ts';

const RECORDED = {
  status: {
    line: 'http://127.0.0.1:23791, 8e9e05c52164694d, 3.6.14, 3.6.0, 20 kB, 16 kB, 20%, 2.1 GB, true, false, 2, 4, 4, , , false',
    titles:
      '| ENDPOINT | ID | VERSION | STORAGE VERSION | DB SIZE | IN USE | PERCENTAGE NOT IN USE | QUOTA | IS LEADER | IS LEARNER ' +
      '| RAFT TERM | RAFT INDEX | RAFT APPLIED INDEX | ERRORS | DOWNGRADE TARGET VERSION | DOWNGRADE ENABLED |',
  },
  hashkv: { line: 'http://127.0.0.1:23791, 1084519789, 1', titles: '| ENDPOINT | HASH | HASH REVISION |' },
};

/** Replaces the endpoint, the ID or hash, the sizes of the database and the positions in the log. */
const withoutIncidentals = (line: string): string =>
  line
    .replace(/^\S+, \w+/, 'ENDPOINT, ID')
    .replace(/[\d.]+ kB, [\d.]+ kB, \d+%/, 'SIZES')
    .replace(/\d+, \d+, \d+,/, 'POSITIONS,');

test.each(Object.entries(RECORDED))(
  '`endpoint %s` prints the columns of etcdctl 3.6',
  async (verb, { line, titles }) => {
    const side = await memorySide('3.6.14', {});
    const text = await side.run(`etcdctl endpoint ${verb}`);
    expect(withoutIncidentals(text.stdout)).toBe(withoutIncidentals(`${line}\n`));
    const table = await side.run(`etcdctl endpoint ${verb} -w table`);
    expect(table.stdout.replace(/ +/g, ' ').split('\n')[1]).toBe(titles);
  },
);
