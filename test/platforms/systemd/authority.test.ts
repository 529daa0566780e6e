import { expect, test } from 'vitest';
import { signArgv } from '../../../src/platforms/pki/authority.ts';

test('the key identifiers are asked for, because openssl 1 does not add them by itself', () => {
  const request = { subject: '/CN=kv1', names: ['kv1'], days: 365, keyOptions: [] };
  const extensions = signArgv({ host: 'kv1', key: '/ca.key', certificate: '' }, request).at(-2)?.split('\n');
  expect(extensions).toEqual(
    expect.arrayContaining(['subjectKeyIdentifier=hash', 'authorityKeyIdentifier=keyid,issuer']),
  );
});
