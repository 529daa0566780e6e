import { expect, test } from 'vitest';
import { listensAt, parseListeners } from '../../src/facts/host/listeners.ts';

// The first column is the socket's address as /proc/net/tcp and tcp6 have it.
test.each([
  ['0100007F', ['127.0.0.1']],
  ['00000000000000000000000001000000', ['[::1]', '0:0:0:0:0:0:0:1']],
  ['0000000000000000FFFF00000100007F', ['127.0.0.1']],
  ['000000FD000000000000000003000000', ['fd00::3']],
  ['00000000000000000000000000000000', ['127.0.0.1', '[::1]', '0:0:0:0:0:0:0:1', 'fd00::3']],
])('a socket at %s takes connections to %s', (socket, reached) => {
  const listeners = parseListeners(`${socket}:094B`);
  const hosts = ['127.0.0.1', '[::1]', '0:0:0:0:0:0:0:1', 'fd00::3'];
  expect(hosts.filter(host => listensAt(listeners, 2379, host))).toEqual(reached);
  expect(listensAt(listeners, 2379, 'node003')).toBe(true);
});

test.each([
  ['00000000', undefined],
  ['00000002', undefined],
  ['00000081', true],
])('a socket with a queue of length %s is backlogged: %s', (queue, isBacklogged) => {
  expect(parseListeners(`0100007F:094B ${queue}`)).toEqual([{ port: 2379, address: '127.0.0.1', isBacklogged }]);
});
