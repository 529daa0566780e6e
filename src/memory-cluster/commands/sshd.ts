import { PORT_OPEN, PORT_TEXT } from '../../host/read-command.ts';
import { ssh, timeout } from './network.ts';
import { failed, type Program } from './program.ts';

/** Simulates the tests of a port. Besides those of etcd, every host that is up has the port of sshd. */
export const testPort: Program = async (words, shell) => {
  const [seconds, , , script, , host = '', port] = words;
  if (port !== '22' || (script !== PORT_OPEN && script !== PORT_TEXT)) return await timeout(words, shell);
  if ((await ssh([host, 'true'], shell)) === '') return script === PORT_TEXT ? 'SSH-2.0-OpenSSH_9.2p1\r\n' : '';
  await shell.wait(Number(seconds));
  return failed(124);
};
