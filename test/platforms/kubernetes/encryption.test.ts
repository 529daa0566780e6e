import { expect, test } from 'vitest';
import { keyInPrefix, keysInConfig } from '../../../src/platforms/kubernetes/encryption.ts';

const CONFIG = `kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - kms: { apiVersion: v2, name: vault }
      - aescbc: { keys: [{ name: new, secret: c2VjcmV0 }, { name: old, secret: c2VjcmV0 }] }
      - identity: {}
`;

test('the keys of a configuration have the names that stored values begin with', () => {
  const prefixes = ['k8s:enc:kms:v2:vault:', 'k8s:enc:aescbc:v1:new:', 'k8s:enc:aescbc:v1:old:'];
  expect(keysInConfig(CONFIG)).toEqual(['kms vault', 'aescbc new', 'aescbc old']);
  expect(prefixes.map(keyInPrefix)).toEqual(keysInConfig(CONFIG));
});

test.each([
  '',
  'kind: Pod',
  'kind: EncryptionConfiguration\nresources: [',
  'kind: EncryptionConfiguration\nresources: [{providers: [null]}]',
])('the encryption configuration %j yields no keys', text => expect(keysInConfig(text)).toEqual([]));
