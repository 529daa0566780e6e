// openssl, and the scripts with which quorate issues certificates and installs files.
import { AUTHORITY_KEY, DAY_MS, issueCertificate, MEMBER_KEY, publicKeyOf } from '../certificates.ts';
import type { Disk } from '../disk.ts';
import { failed, type Program, unknown } from './program.ts';

export const openssl: Program = (words, { machine }) => {
  const path = words.at(-1) ?? '';
  if (words[0] !== 'pkey') unknown('command');
  const key = machine.mayRead(path) ? publicKeyOf(machine.disk.text(path)) : undefined;
  return key ?? failed(1, `Could not read key from ${path}`);
};

/** The request that it prints is just the subject. */
export const requestCertificate: Program = ([key = '', ...words], { machine }) => {
  machine.disk.writeText(`${key}.new`, MEMBER_KEY, 0o600);
  return words.at(-1) ?? '';
};

export const signCertificate: Program = ([key = '', , extensions = '', days], { machine, cluster, input }) => {
  if (machine.disk.text(key) !== AUTHORITY_KEY) return failed(1, 'CA certificate and CA private key do not match');
  const fromMs = cluster.clock.now();
  return issueCertificate({
    commonName: /CN=([^/]*)/.exec(input)?.[1] ?? '',
    names: [...extensions.matchAll(/(?:IP|DNS):([^,]+)/g)].map(([, name = '']) => name),
    fromMs,
    toMs: fromMs + Number(days) * DAY_MS,
  });
};

export const putCertificateInPlace: Program = ([cert = '', key = '', owner = '', mode = ''], { machine, input }) => {
  const { disk } = machine;
  replaceFile(disk, key, disk.text(`${key}.new`) ?? '', mode, owner);
  replaceFile(disk, cert, input, '644', owner);
  disk.remove(`${key}.new`);
  return '';
};

export const installFile: Program = ([path = '', mode = '', owner = ''], { machine, input }) => {
  replaceFile(machine.disk, path, input, mode, owner);
  return '';
};

/** Keeps the old file under the next free number. */
function replaceFile(disk: Disk, path: string, text: string, mode: string, owner: string): void {
  let number = 1;
  while (disk.find(`${path}.~${number}~`)) number += 1;
  if (disk.find(path)) disk.copy(path, `${path}.~${number}~`);
  disk.writeText(path, text, Number.parseInt(mode, 8), owner.split(':')[0]);
}
