import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const STORE = '[store]\ntype = s3\nsecret_access_key = of-store\n';
const PRIVATE = '[private]\ntype = drive\ntoken = of-private\n';
const SEALED = '[sealed]\ntype = crypt\nremote = store:bucket\n';
const BOTH = '[both]\ntype = union\nupstreams = sealed:a "store,region=eu:b"\n';
const ALL = [PRIVATE, STORE, SEALED, BOTH].join('\n');

const reduces = (name: string, remote: string, kept: readonly string[], configuration = ALL): ModuleCase => ({
  name,
  params: { configuration, remote },
  expect: { effects: [{ kind: 'result', fields: { configuration: kept.join('\n'), problem: '' } }] },
});

const objects = (name: string, configuration: string, problem: string): ModuleCase => ({
  name,
  params: { configuration, remote: 'offsite:etcd' },
  expect: { effects: [{ kind: 'result', fields: { configuration, problem } }] },
});

export const cases: readonly ModuleCase[] = [
  reduces('keeps only the named remote', 'store:private', [STORE]),
  reduces('keeps the remote on which it is built', 'sealed:etcd', [SEALED, STORE]),
  reduces('follows a list of upstreams', 'both:', [BOTH, STORE, SEALED]),
  reduces('understands options behind the name', 'store,region=eu:etcd', [STORE]),
  reduces('keeps nothing for a remote that has its settings in itself', ':s3,env_auth:bucket', []),
  reduces('leaves out comments, and reads CRLF', 'store:', [STORE], `# old\r\n${STORE.replaceAll('\n', '\r\n')}; key`),
  objects('names a remote that is missing', ALL, 'has no remote offsite'),
  objects('recognises an encrypted file', '# Encrypted\n\nRCLONE_ENCRYPT_V0:\nabc\n', 'is encrypted'),
];
