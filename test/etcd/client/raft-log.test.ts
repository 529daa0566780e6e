import { expect, test } from 'vitest';
import { votersInLog } from '../../../src/etcd/client/raft-log.ts';

// As etcd 3.4 writes it with capnslog, and 3.5 with zap.
test('votersInLog reads the decimal IDs of the last configuration change', () => {
  const log = [
    'raft2026/11/26 INFO: 4a336cbcb0bafdc0 switched to configuration voters=(5346736740293606848) learners=(13652777997818946089)',
    '{"level":"info","msg":"4a336cbcb0bafdc0 switched to configuration voters=(5346736740293606848 13652777997818946089)"}',
    'raft: something else',
  ].join('\n');
  expect(votersInLog(log)).toEqual(['4a336cbcb0bafdc0', 'bd786940e5446229']);
});

test('votersInLog reads the hex IDs that etcd logs from 3.7 on', () => {
  const log = [
    'switched to configuration voters=()',
    'switched to configuration voters=(9c8d7e6f5a4b3c2d) learners=(1a2b3c4d5e6f7a8b)',
    'switched to configuration voters=(1a2b3c4d5e6f7a8b 9c8d7e6f5a4b3c2d)',
  ].join('\n');
  expect(votersInLog(log)).toEqual(['1a2b3c4d5e6f7a8b', '9c8d7e6f5a4b3c2d']);
  expect(votersInLog('switched to configuration voters=(1234567890123456)')).toContain('1234567890123456');
});

test('votersInLog returns undefined for a log without a configuration change', () => {
  expect(votersInLog('ready to serve client requests\n')).toBeUndefined();
});
