// Simulates openssl, and the scripts with which quorate issues certificates, installs files and examines connections.

import type { ScriptName } from '../../host/scripts/named-script.ts';
import { certificatesIn, isKeyOf } from '../../platforms/pki/authority.ts';
import { DAY_MS, issueAuthority, issueCertificate, newPrivateKey, publicKeyOf } from '../certificates.ts';
import { backupsOf, tlsAt } from '../tls.ts';
import { serverAt } from './network.ts';
import { failed, lines, type Program, succeedsIf, unknown } from './program.ts';

const commonNameOf = (subject = ''): string => /CN=([^/\n]*)/.exec(subject)?.[1] ?? '';

export const openssl: Program = (words, { machine, cluster, input }) => {
  const path = words.at(-1) ?? '';
  if (words.at(-2) === '-signkey') {
    const fromMs = cluster.clock.now();
    const period = { fromMs, toMs: fromMs + Number(words.at(-3)) * DAY_MS };
    const commonName = commonNameOf(certificatesIn(input)[0]?.subject);
    return issueAuthority(machine.disk.text(path) ?? '', { commonName, names: ['ca'], ...period });
  }
  if (words[0] !== 'pkey') unknown('command');
  const key = machine.mayRead(path) ? publicKeyOf(machine.disk.text(path)) : undefined;
  return key ?? failed(1, `Could not read key from ${path}`);
};

const listCertificates: Program = (paths, { machine: { disk } }) => {
  const inFolder = (folder: string) =>
    disk.names(folder).flatMap(name => (/\.(pem|crt)$/.test(name) ? [`${folder}/${name}`] : []));
  const filesAt = (path: string) => (disk.find(path)?.kind === 'directory' ? inFolder(path) : [path]);
  const show = (path: string): string => {
    const text = disk.text(path) ?? '';
    const keys = ['-key.pem', '.key'].map(end => path.replace(/\.[a-z]*$/, end)).filter(key => disk.find(key));
    return text.includes('BEGIN CERTIFICATE') ? `== ${path}\n${keys.map(key => `key ${key}\n`).join('')}${text}` : '';
  };
  return paths.map(path => `${filesAt(path).map(show).join('')}\n==\n`).join('');
};

const listPublicKeys: Program = (paths, { machine }) =>
  paths.map(path => `${(machine.mayRead(path) && publicKeyOf(machine.disk.text(path))) || ''}==\n`).join('');

/** The printed request is the subject, followed by the public key. */
const requestCertificate: Program = ([file = '', subject, source = ''], { machine: { disk } }) => {
  const key = disk.text(source) ?? newPrivateKey();
  disk.writeText(file, key, 0o600);
  return `${subject}\n${publicKeyOf(key)}`;
};

const timeOf = (text: string): number => Date.parse(text.replace(/(....)(..)(..)(..)(..)(..)Z/, '$1-$2-$3T$4:$5:$6Z'));

const signCertificate: Program = ([key = '', authority = '', extensions = '', start = '', end = ''], shell) => {
  const { machine, input } = shell;
  const signer = machine.disk.text(key) ?? '';
  const names = [...extensions.matchAll(/^(?:IP|DNS)\.\d+=(.+)$/gm)].map(([, name = '']) => name);
  const request = { commonName: commonNameOf(input), names, fromMs: timeOf(start), toMs: timeOf(end) };
  if (authority === '') return issueAuthority(signer, { ...request, names: ['ca'] });
  const [issuer] = certificatesIn(authority);
  if (!isKeyOf(issuer, publicKeyOf(signer) ?? '')) return failed(1, 'CA certificate and CA private key do not match');
  const publicKey = input.slice(input.indexOf('\n') + 1);
  return issueCertificate({ ...request, issuer: commonNameOf(issuer?.subject) }, signer, publicKey);
};

const installFiles: Program = ([backup, ...words], { machine: { disk }, input }) => {
  for (let at = 0; at < words.length; at += 4) {
    const [path = '', source = '', mode = '', owner = ''] = words.slice(at);
    const from = source === '-' ? undefined : disk.get(source);
    const text = from ? (disk.text(source) ?? '') : input;
    const old = disk.find(path);
    if (old && backup === 'backup') disk.copy(path, `${path}.~${backupsOf(disk, path).length + 1}~`);
    disk.writeText(path, text, 0o600);
    const { modifiedAtMs } = disk.get(path);
    const kept = { ...(old ?? from ?? disk.get(path)), kind: 'text', text, modifiedAtMs } as const;
    disk.set(path, {
      ...kept,
      mode: mode ? Number.parseInt(mode, 8) : kept.mode,
      owner: owner.split(':')[0] || kept.owner,
    });
  }
  return '';
};

const listBackups: Program = ([path = ''], { machine: { disk } }) =>
  lines([...backupsOf(disk, path), `${path}.old`].filter(backup => disk.find(backup)));

const readHandshake: Program = ([address], shell) => {
  const url = `https://${address}`;
  const server = serverAt(url, shell);
  const tls = server && tlsAt(shell.cluster.machine(server.host.name), url);
  if (!tls?.certificate) return '';
  const names = tls.authorities.map(({ subject }) => subject);
  return `${tls.certificate}Acceptable client certificate CA names\n${lines(names)}`;
};

const listConnections: Program = ([port], { cluster, machine }) => {
  const ends = cluster.otherClients.flatMap(({ host, member, program }, index) => {
    const [source, target] = [`${host.address}:${40_000 + index}`, `${member.address}:${port}`];
    return [
      ...(machine === member ? [`${target} ${source} 1 etcd`] : []),
      ...(machine === host ? [`${source} ${target} 2 ${program}`] : []),
    ];
  });
  return lines(ends);
};

export const certificateScripts = {
  'install-files': installFiles,
  'list-backups': listBackups,
  'list-certificates': listCertificates,
  'list-connections': listConnections,
  'list-public-keys': listPublicKeys,
  'read-handshake': readHandshake,
  'request-certificate': requestCertificate,
  // The model has no links.
  'same-file': ([a, b]) => succeedsIf(a === b),
  'sign-certificate': signCertificate,
} satisfies Partial<Record<ScriptName, Program>>;
