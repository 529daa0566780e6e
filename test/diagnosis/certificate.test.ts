import { expect, test } from 'vitest';
import { certificateFault, readCertificate } from '../../src/facts/certificate.ts';
import { AUTHORITY, EXPIRED, MEMBER } from '../support/certificates.ts';

test.each([
  ['one that is valid for the address', {}, undefined],
  ['one that is valid for the host name', { host: 'node004' }, undefined],
  ['the name in capitals', { host: 'NODE004' }, undefined],
  ['another name', { host: 'node005' }, 'is for 10.141.0.4, node004, not for node005'],
  ['one of several authorities', { authorities: `${MEMBER}${AUTHORITY}` }, undefined],
  ['another authority', { authorities: MEMBER }, 'was issued by CN=ca, not by CN=m'],
  ['a clock that is behind', { nowMs: 0 }, 'is not valid before 2026-12-17'],
  ['one that has expired', { own: EXPIRED }, 'expired on 2026-12-18'],
])("certificateFault checks a member's certificate: %s", (_what, more, fault) => {
  const given = { own: MEMBER, authorities: AUTHORITY, host: '10.141.0.4', nowMs: Date.UTC(2030, 0, 1), ...more };
  const certificate = readCertificate(given.own, given.authorities, '');
  expect(certificate && certificateFault(certificate, [given.host], given.nowMs)).toBe(fault);
});
