import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { memberFlags, statOf, systemdHost } from '../../support/systemd-host.ts';

const publicKeyOf = (path: string): string => `openssl pkey -passin pass: -pubout -in ${path}`;
const TLS = ['--peer-cert-file=/pki/peer.pem', '--peer-key-file=/pki/peer.key', '--peer-trusted-ca-file=/pki/ca.pem'];

export const cases: readonly ModuleCase[] = [
  {
    name: 'issues nothing for a member without TLS',
    params: {},
    hosts: { node001: systemdHost(1, { flags: memberFlags(1) }) },
    expect: { changes: 'same', result: { certificates: [] } },
  },
  {
    name: "without the authority's key, the files to provide are named",
    params: {},
    groups: { etcd: ['node001'] },
    hosts: {
      node001: systemdHost(1, {
        flags: [...memberFlags(1), ...TLS],
        answers: {
          [statOf('/pki/ca.pem')]: '644 root:root\n',
          [statOf('/pki/peer.key')]: { code: 1 },
          ...Object.fromEntries(
            ['/pki/peer.key', '/pki/ca-key.pem', '/pki/ca.key'].map(path => [publicKeyOf(path), { code: 1 }]),
          ),
        },
      }),
    },
    expect: {
      failure: {
        code: 'task-failed',
        message: /peer.pem on node001 is missing.*not in \/pki\/ca-key.pem or \/pki\/ca.key on node001/,
        hint: /\/pki\/peer.pem for 10.141.0.1 with the key \/pki\/peer.key/,
      },
    },
  },
];
