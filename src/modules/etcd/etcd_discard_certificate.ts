import { Failure } from '../../core/failure.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { act } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { givenAccess } from '../../etcd/client/access.ts';
import { ENVIRONMENT_MODULE } from '../../etcd/client/schemas.ts';
import { readCommand } from '../../host/read-command.ts';
import { PATH } from '../common/paths.ts';
import { runChecked } from '../common/run-checked.ts';
import { serviceRisk } from '../common/service-risk.ts';

const params = closedObject({
  files: Type.Array(Type.String(PATH), {
    default: [],
    description: 'Certificates of the member and their keys: `files` of `etcd_certificate`.',
  }),
  certificate: Type.Optional(Type.String({ ...PATH, description: 'One certificate, instead of `files`.' })),
  key: Type.Optional(Type.String({ ...PATH, description: 'Its private key.' })),
  environment_module: ENVIRONMENT_MODULE,
});

const returns = Type.Object({
  moved: Type.Array(Type.String(), { description: 'The files that existed, and now end in `.old`.' }),
});

const pathsOf = ({ files, certificate, key }: Static<typeof params>): readonly string[] =>
  [...files, certificate, key].filter(path => path !== undefined);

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
        '    files: [/cm/local/apps/etcd/var/etc/member.pem, /cm/local/apps/etcd/var/etc/member.key]',
        '  delegate_to: node002',
      ].join('\n'),
    },
  ],
  repeat: () => 'safe',
  risks: (given, host) => [serviceRisk('stop', [host], givenAccess({ environment_module: given.environment_module }))],
  // The plan warns if the platform may delete these files.
  keeps: (given, host) =>
    pathsOf(given)
      .slice(0, 1)
      .map(path => ({ host, path: `${path}.old`, what: 'the old certificate, which an undo needs' })),
  async apply(host, given) {
    const paths = pathsOf(given);
    if (paths.length === 0)
      throw new Failure('invalid-value', 'the task names no certificate', { note: 'set `files`' });
    const moved: string[] = [];
    for (const path of paths) {
      if ((await host.read(readCommand(['test', '-e', path]))).code !== 0) continue;
      await runChecked(host, moveAside(path));
      moved.push(path);
    }
    await runChecked(host, STOP);
    return { moved };
  },
  byHand: (given, { host }) =>
    [...pathsOf(given).map(moveAside), STOP].map(words => ({ host, command: shellCommand(words) })),
});
