// The decisions of a restore that depend on states which the in-memory cluster does not have.
import { describe, expect, test } from 'vitest';
import { identityIn } from '../../../src/modules/etcd/restore/new-member.ts';
import { refillOverlay } from '../../../src/modules/etcd/restore/restore-record.ts';
import { checkSecretKeys } from '../../../src/modules/etcd/restore/secret-keys.ts';
import { NO_RECORD } from '../../support/restore-record.ts';

describe('the identity of a data directory', () => {
  const DATABASE = 'member/snap/db';
  const SEGMENT = 'member/wal/0000000000000000-0000000000000000.wal';
  const READ_BYTES = 65_536;

  /** A record of the log with its length, in 32 bytes, so that a read ends between two records. */
  function record(type: number, data: readonly number[]): Buffer {
    const body = [0x08, type, 0x1a, data.length, ...data];
    const filler = [0x22, 22 - body.length, ...Array(22 - body.length).fill(1)];
    return Buffer.from([24, 0, 0, 0, 0, 0, 0, 0, ...body, ...filler]);
  }
  const owner = record(1, [0x08, 0x11, 0x10, 0x22]);
  const entry = record(2, [0x10, 1, 0x18, 3]);
  const state = record(3, [0x08, 1, 0x18, 3]);

  function identityWith(log: readonly Buffer[]) {
    const host = {
      read: async () => ({ code: 0, stdout: Buffer.concat(log, READ_BYTES).toString('base64'), stderr: '' }),
    };
    return identityIn(host, '/data', { entries: [DATABASE, SEGMENT] }, undefined);
  }

  test('has the last index if the log ends within what was read', async () => {
    expect(await identityWith([owner, entry, state])).toMatchObject({ memberId: '11', clusterId: '22', lastIndex: 3 });
  });

  test('has no last index if the log goes on, because the member may have run since', async () => {
    const log = [owner, entry, ...Array(READ_BYTES / state.length).fill(state)];
    expect(await identityWith(log)).toEqual({ memberId: '11', clusterId: '22' });
  });

  test('is unknown without a log, and no file is read', async () => {
    const host = { read: () => expect.fail('there is no log to read') };
    expect(await identityIn(host, '/data', { entries: [DATABASE] }, undefined)).toBeUndefined();
  });
});

test('an overlay gets its categories back only from a restore that is unfinished', () => {
  const nodes = ['node001'];
  const record = { ...NO_RECORD, categories: ['etcd'], old_nodes: nodes, bound_nodes: nodes };
  expect(refillOverlay({ ...record, finished: false }, nodes)).toMatchObject({
    categories: ['etcd'],
    nodes_present: [],
  });
  expect(refillOverlay(record, nodes)).toEqual({ nodes_present: nodes });
});

test('an off-site copy lacks only the keys of Secrets that its configuration does not name', async () => {
  const config = 'kind: EncryptionConfiguration\nresources: [{ providers: [{ aescbc: { keys: [{ name: new }] } }] }]';
  const files = new Map([['encryption.yaml', { bytes: Buffer.from(config), mode: 0o600 }]]);
  expect((await checkSecretKeys({ files }, ['aescbc new', 'aescbc old'])).missing_keys).toEqual(['aescbc old']);
});
