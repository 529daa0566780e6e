import { expect, test } from 'vitest';
import type { Risk } from '../../../src/core/guard.ts';
import { isAssumedStopped } from '../../../src/etcd/client/assumed.ts';

const start = (host: string): Risk => ({ kind: 'start', hosts: [host] });
const service = (effect: 'stop' | 'restart' | 'wipe', host: string): Risk => ({
  kind: 'service',
  effect,
  hosts: [host],
  together: false,
  access: {},
});

test.each<[boolean, readonly Risk[]]>([
  [false, []],
  [true, [service('stop', 'node001')]],
  [true, [start('node001'), service('wipe', 'node001'), start('node002')]],
  [false, [service('stop', 'node001'), start('node001')]],
  [false, [service('stop', 'node002')]],
  [false, [service('restart', 'node001')]],
])('isAssumedStopped is %s in check mode after %j, and always false in a real run', (isStopped, assumed) => {
  expect(isAssumedStopped({ check: true, assumed }, 'node001')).toBe(isStopped);
  expect(isAssumedStopped({ check: false, assumed }, 'node001')).toBe(false);
});
