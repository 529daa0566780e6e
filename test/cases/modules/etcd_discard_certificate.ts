import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const params = { certificate: '/etc/member.pem', key: '/etc/member.key' };
const move = (path: string): string => `mv --backup=numbered -- ${path} ${path}.old`;
const STOP = 'systemctl stop -- etcd';
const on = (answers: Readonly<Record<string, Answer>>) => ({
  node002: {
    answers: {
      ...Object.fromEntries(
        Object.values(params).flatMap(path => [`test -e ${path}`, move(path)].map(line => [line, ''])),
      ),
      [STOP]: '',
      ...answers,
    },
  },
});
const runs = (...lines: readonly string[]): readonly string[] => lines.map(line => `node002: ${line}`);

export const cases: readonly ModuleCase[] = [
  {
    name: 'moves the certificate and key aside, then stops etcd, and declares one stop',
    params,
    hosts: on({}),
    expect: {
      risks: [
        {
          kind: 'service',
          effect: 'stop',
          hosts: ['node002'],
          together: false,
          access: { module: 'etcd/kube-default' },
        },
      ],
      runs: runs(move(params.certificate), move(params.key), STOP),
    },
  },
  {
    name: 'accepts the paths as a list in `files`',
    params: { files: Object.values(params) },
    hosts: on({}),
    expect: { runs: runs(move(params.certificate), move(params.key), STOP) },
  },
  {
    name: 'without a file, nothing is stopped',
    params: { files: [] },
    hosts: on({}),
    expect: { runs: [], failure: { code: 'invalid-value' } },
  },
  {
    name: 'moves only the key if the certificate is missing',
    params,
    hosts: on({ [`test -e ${params.certificate}`]: { code: 1 } }),
    expect: { runs: runs(move(params.key), STOP), result: { moved: [params.key] } },
  },
  {
    name: 'etcd goes on running if a file cannot be moved',
    params,
    hosts: on({ [move(params.certificate)]: { code: 1, stderr: 'Read-only file system' } }),
    expect: { runs: runs(move(params.certificate)), failure: { code: 'command-failed', message: /Read-only/ } },
  },
];
