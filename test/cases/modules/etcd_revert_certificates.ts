// Files are put back in test/platforms/issue.integration.test.ts, and on the in-memory cluster.
import { X509Certificate } from 'node:crypto';
import { LIST_BACKUPS, LIST_CERTIFICATES } from '../../../src/host/scripts/tls.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { EXPIRED, MEMBER } from '../../support/certificates.ts';

const old = new X509Certificate(EXPIRED);
const params = { pairs: [{ certificate: '/e/a.pem', key: '/e/a.key', fingerprint: old.fingerprint256 }] };
const present = { [`sh -c ${LIST_CERTIFICATES} list /e/a.pem`]: `== /e/a.pem\n${MEMBER}` };
const backups = `sh -c ${LIST_BACKUPS} list /e/a.pem`;

export const cases: readonly ModuleCase[] = [
  {
    name: 'never returns to an expired certificate',
    params,
    nowMs: Date.UTC(2030, 0),
    hosts: {
      node001: {
        answers: {
          ...present,
          [backups]: '/e/a.pem.old\n',
          [`sh -c ${LIST_CERTIFICATES} list /e/a.pem.old`]: `== /e/a.pem.old\n${EXPIRED}`,
          'openssl pkey -passin pass: -pubout -in /e/a.key': String(
            old.publicKey.export({ type: 'spki', format: 'pem' }),
          ),
        },
      },
    },
    expect: {
      changes: 'same',
      result: { left: ['/e/a.pem on node001 is not put back, because the old certificate expired on 2026-12-18'] },
    },
  },
  {
    name: 'reports a certificate whose backup is gone, and leaves it in place',
    params,
    hosts: { node001: { answers: { ...present, [backups]: '' } } },
    expect: { changes: 'same', result: { left: ['/e/a.pem on node001 is not put back, because its backup is gone'] } },
  },
];
