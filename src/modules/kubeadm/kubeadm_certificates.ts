import { etcdFileRisk } from '../../core/guard.ts';
import type { Host } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { act } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { installFilesArgv } from '../../host/install-file.ts';
import { readCommand } from '../../host/read-command.ts';
import { PAIR } from '../certificates/pair.ts';
import { runChecked } from '../common/run-checked.ts';

const params = closedObject({
  pairs: Type.Array(PAIR, { description: 'The certificates of the member: `pairs` of `etcd_certificate`.' }),
});

const returns = Type.Object({});

const RENEWALS = ['etcd-server', 'etcd-peer'].map(name => ['kubeadm', 'certs', 'renew', name]);

/** Copies those of the files that exist to `FILE.~N~`, because kubeadm overwrites them. */
export async function backUpFiles(host: Host, paths: readonly string[]): Promise<void> {
  for (const path of new Set(paths)) {
    if ((await host.read(readCommand(['test', '-e', path]))).code !== 0) continue;
    // Installing a file over itself leaves a backup.
    await runChecked(host, installFilesArgv([{ path, from: path }]));
  }
}

export const kubeadmCertificates = act<typeof params, typeof returns>({
  name: 'kubeadm_certificates',
  guarded: false,
  summary: "Renews the certificates of a node's etcd member with kubeadm.",
  description: [
    'Runs `kubeadm certs renew` for `etcd-server` and `etcd-peer`, which keeps their names and sets their lifetime. kubeadm overwrites the',
    'files, so they are first copied to `FILE.~N~`. etcd uses a new certificate without a restart.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Renew the certificates of node002',
      yaml: [
        '- etcd_certificate: { address: 10.141.0.2 }',
        '  delegate_to: node002',
        '  register: found',
        '- kubeadm_certificates:',
        '    pairs: "{{ found.pairs }}"',
        '  delegate_to: node002',
      ].join('\n'),
    },
  ],
  repeat: () => 'safe',
  risks: ({ pairs = [] }, host) => [
    etcdFileRisk(
      host,
      pairs.map(({ certificate }) => certificate),
    ),
  ],
  async apply(host, { pairs }) {
    await backUpFiles(
      host,
      pairs.flatMap(({ certificate, key }) => [certificate, key]),
    );
    for (const argv of RENEWALS) await runChecked(host, argv);
    return {};
  },
  byHand: (_given, { host }) => RENEWALS.map(words => ({ host, command: shellCommand(words) })),
});
