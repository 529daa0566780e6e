// Renews certificates with the real openssl.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { etcdRevertCertificates } from '../../src/modules/certificates/etcd_revert_certificates.ts';
import { checkCopyable, issue } from '../../src/modules/certificates/reissue.ts';
import { requestLike } from '../../src/platforms/pki/request.ts';
import { inFolder } from '../support/in-folder.ts';

const EC = '-newkey ec -pkeyopt ec_paramgen_curve:prime256v1';
const AUTHORITY = `openssl req -x509 ${EC} -nodes -keyout ca.key -out ca.pem -subj /CN=ca`;
const server = (options: string): string => `openssl req -x509 -nodes -keyout server.key -out server.pem ${options}`;
const SECOND = 'openssl req -x509 -key server.key -out peer.pem -subj /CN=peer';

const certificateAt = (path: string): X509Certificate => new X509Certificate(readFileSync(path));

/** Runs the script in a new folder, and returns a function that renews `server.pem` there. */
async function prepare(script: string, serverKey = 'server.key') {
  const folder = await inFolder(`${AUTHORITY}\n${script}`);
  const { host, at } = folder;
  const own = { cert: at('server.pem'), key: at(serverKey) };
  const old = certificateAt(own.cert);
  const authority = { host: 'here', key: at('ca.key'), certificate: readFileSync(at('ca.pem'), 'utf8') };
  const renew = async (others: readonly (typeof own)[] = [], request = requestLike(old)) => {
    await issue(host, { ...own, request, authority, old }, [own, ...others]);
    return certificateAt(own.cert);
  };
  return { ...folder, own, old, renew };
}

test.each([
  ['has a copy of the pair', 'cp server.pem peer.pem; cp server.key peer.key', 'server.key', 'peer.key', false],
  ['has the same key file', SECOND, 'server.key', 'server.key', true],
  ['is a copy with the same key file', 'cp server.pem peer.pem', 'server.key', 'server.key', true],
  ['has a link to the key file', `${SECOND}; ln -s server.key peer.key`, 'server.key', 'peer.key', true],
  [
    'is a copy with a link to the key',
    'cp server.pem peer.pem; ln -s server.key peer.key',
    'server.key',
    'peer.key',
    true,
  ],
  ['is a link, like its key', 'ln -s server.pem peer.pem; ln server.key peer.key', 'server.key', 'peer.key', false],
  [
    'is apart from a file with both parts',
    'cp server.pem peer.pem; cat server.key >> server.pem',
    'server.pem',
    'server.key',
    false,
  ],
])(
  'both pairs still match after a renewal, if the other certificate %s',
  async (_, script, serverKey, peerKey, keepsKey) => {
    const { at, own, old, renew } = await prepare(`${server(`${EC} -subj /CN=server`)}\n${script}`, serverKey);
    const peer = { cert: at('peer.pem'), key: at(peerKey) };
    const renewed = await renew([peer]);
    expect(renewed.issuer).toBe('CN=ca');
    for (const { cert, key } of [own, peer])
      expect(certificateAt(cert).checkPrivateKey(createPrivateKey(readFileSync(key)))).toBe(true);
    expect(renewed.publicKey.equals(old.publicKey)).toBe(keepsKey);
  },
);

test.each([
  [
    'URI and e-mail names',
    `${EC} -subj /CN=a -addext 'subjectAltName=URI:spiffe://x/a?b=c,email:a@x.org,DNS:A.x,IP:fd00::1'`,
  ],
  ['an Ed25519 key', '-newkey ed25519 -subj /CN=a'],
  ['an RSA key of 3072 bits', '-newkey rsa:3072 -subj /CN=a'],
  ['a key on P-384', '-newkey ec -pkeyopt ec_paramgen_curve:secp384r1 -subj /CN=a'],
  ['attributes that share a part of the subject', `${EC} -multivalue-rdn -subj /O=ops+O=system:masters/CN=a`],
  ['punctuation in the subject', `${EC} -utf8 -subj '/C=DE/O=Müller \\+ Co, "A\\/B"/CN=a/emailAddress=a@x.org'`],
  ['no subject', `${EC} -subj / -addext subjectAltName=critical,DNS:a`],
  ['a lifetime of 90 days', `${EC} -subj /CN=a -days 90`],
  ['a lifetime of 100 years', `${EC} -subj /CN=a -days 36500`],
])('a renewed certificate keeps %s', async (_, options) => {
  const { old, renew, sh } = await prepare(server(options));
  const factsOf = ({ subject, subjectAltName, publicKey, validFrom, validTo }: X509Certificate) => ({
    ...{ subject, subjectAltName },
    key: [publicKey.asymmetricKeyType, publicKey.asymmetricKeyDetails],
    lifetimeMs: Date.parse(validTo) - Date.parse(validFrom),
  });
  const renewed = await renew();
  expect(factsOf(renewed)).toEqual(factsOf(old));
  expect(renewed.publicKey.equals(old.publicKey)).toBe(false);
  expect(await sh('openssl verify -CAfile ca.pem server.pem')).toBe('server.pem: OK');
});

test('a new certificate is valid on a host whose clock is behind, and has the identifiers that strict clients demand', async () => {
  const { renew, sh } = await prepare(server(`${EC} -subj /CN=a`));
  expect(Date.parse((await renew()).validFrom)).toBeLessThan(Date.now() - 30 * 60_000);
  expect(await sh('openssl x509 -in server.pem -noout -text')).toMatch(
    /Subject Key Identifier.*Authority Key Identifier/s,
  );
});

test('a renewal is refused in advance if a name in the certificate cannot be copied', async () => {
  const { old } = await prepare(
    server(`${EC} -subj /CN=a -addext 'subjectAltName=otherName:1.3.6.1.4.1.311.20.2.3;UTF8:a@x'`),
  );
  expect(() => checkCopyable('here', 'server.pem', old)).toThrow('cannot copy its name');
});

test('a renewed certificate that differs from what was requested is not installed', async () => {
  const { own, old, renew } = await prepare(server(`${EC} -subj /CN=a`));
  await expect(renew([], { ...requestLike(old), subject: '/CN=b' })).rejects.toThrow('would not keep its subject');
  expect(certificateAt(own.cert).fingerprint256).toBe(old.fingerprint256);
});

test.each([
  ['two renewals', 'true'],
  ['a renewal that stopped between the key and the certificate', 'cp server.pem.~1~ server.pem'],
  [
    'the files were moved aside',
    'mv server.pem.~1~ server.pem.old; mv server.key.~1~ server.key.old; rm server.pem server.key',
  ],
])('a renewal puts the old certificate and key back after %s', async (_, script) => {
  const { host, own, old, renew, sh } = await prepare(server(`${EC} -subj /CN=a`));
  const before = await sh('cat server.pem server.key; stat -c %a server.pem server.key');
  await renew();
  await renew();
  await sh(script);
  const params = { pairs: [{ certificate: own.cert, key: own.key, fingerprint: old.fingerprint256 }] };
  const found = await etcdRevertCertificates.observe(host, params);
  await etcdRevertCertificates.apply(host, params, 'state' in found ? found.state : undefined);
  expect(await sh('cat server.pem server.key; stat -c %a server.pem server.key')).toBe(before);
  expect(await etcdRevertCertificates.observe(host, params)).toMatchObject({ kind: 'same', result: { left: [] } });
});
