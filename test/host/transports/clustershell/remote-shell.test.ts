// A compromised host shares its connection with others, and must not harm them.
import { expect, test, vi } from 'vitest';
import { RemoteShell } from '../../../../src/host/transports/clustershell/remote-shell.ts';

function greeted(isTokenFree: boolean) {
  const send = vi.fn();
  const shell = new RemoteShell({ send, reserve: () => isTokenFree, onEnd: () => {} });
  shell.stdin.write('request');
  for (const line of ['Welcome', 'no line break: quorate-relay 0123abcd']) shell.receiveOutput(Buffer.from(line));
  return { shell, send };
}

test('the remote shell holds requests back until the host has sent its token', () => {
  expect(greeted(true).send.mock.calls).toEqual([['0123abcd', Buffer.from('request')]]);
});

test('a host with the token of another one cannot redirect its requests there', async () => {
  const { shell, send } = greeted(false);
  shell.kill();
  expect(await shell.ended).toMatchObject({ stderr: 'it claims to be another host' });
  expect(send).not.toHaveBeenCalled();
});

test('a host that prints without being asked is cut off', () => {
  const { shell } = greeted(true);
  for (let i = 0; i < 140; i += 1) shell.receiveOutput(Buffer.alloc(2 ** 20));
  expect(shell.stdout.writableEnded).toBe(true);
});
