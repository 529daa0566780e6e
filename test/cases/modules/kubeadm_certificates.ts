import { installFilesArgv } from '../../../src/host/install-file.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const backup = installFilesArgv([{ path: '/e/peer.crt', from: '/e/peer.crt' }]).join(' ');
const commands = [backup, 'kubeadm certs renew etcd-server', 'kubeadm certs renew etcd-peer'];

export const cases: readonly ModuleCase[] = [
  {
    name: 'the files that exist are copied before kubeadm overwrites them',
    params: { pairs: [{ certificate: '/e/peer.crt', key: '/e/peer.key', fingerprint: '' }] },
    hosts: {
      node001: {
        answers: {
          'test -e /e/peer.crt': '',
          'test -e /e/peer.key': { code: 1 },
          ...Object.fromEntries(commands.map(command => [command, ''])),
        },
      },
    },
    expect: { runs: commands.map(command => `node001: ${command}`) },
  },
];
