import { shellCommand } from '../../core/manual-steps.ts';
import { act } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';
import { givenAccess } from '../../etcd/client/access.ts';
import { ENVIRONMENT_MODULE } from '../../etcd/client/schemas.ts';
import { readCommand } from '../../host/read-command.ts';
import { PATH } from '../paths.ts';
import { runChecked } from '../run-checked.ts';

const params = Type.Object(
  {
    certificate: Type.String({ ...PATH, description: 'The certificate of the member, from `etcd_certificate`.' }),
    key: Type.String({ ...PATH, description: 'Its private key.' }),
    environment_module: ENVIRONMENT_MODULE,
  },
  { additionalProperties: false },
);

const returns = Type.Object({
  moved: Type.Array(Type.String(), { description: 'The files that existed, and now end in `.old`.' }),
});

const STOP = ['systemctl', 'stop', '--', 'etcd'];
const moveAside = (path: string): readonly string[] => ['mv', '--backup=numbered', '--', path, `${path}.old`];

export const etcdDiscardCertificate = act<typeof params, typeof returns>({
  name: 'etcd_discard_certificate',
  guarded: true,
  summary: 'Moves the certificate and the key of a member aside and stops its etcd, so that BCM issues new ones.',
  description: [
    'The guards judge the stop before a file is touched. The files go first, because BCM restarts a stopped member by itself, and issues a',
    'certificate only if there is none then. They are kept as `*.old`.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Have BCM issue a new certificate to node002',
      yaml: [
        '- etcd_discard_certificate:',
        '    certificate: /cm/local/apps/etcd/var/etc/member.pem',
        '    key: /cm/local/apps/etcd/var/etc/member.key',
        '  delegate_to: node002',
      ].join('\n'),
    },
  ],
  repeat: () => 'safe',
  risks: (given, host) => [
    {
      kind: 'service',
      effect: 'stop',
      hosts: [host],
      together: false,
      access: givenAccess({ environment_module: given.environment_module }),
    },
  ],
  async apply(host, { certificate, key }) {
    const moved: string[] = [];
    for (const path of [certificate, key]) {
      if ((await host.read(readCommand(['test', '-e', path]))).code !== 0) continue;
      await runChecked(host, moveAside(path));
      moved.push(path);
    }
    await runChecked(host, STOP);
    return { moved };
  },
  byHand: ({ certificate, key }, { host }) =>
    [moveAside(certificate), moveAside(key), STOP].map(words => ({ host, command: shellCommand(words) })),
});
