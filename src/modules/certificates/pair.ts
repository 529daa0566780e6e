import { closedObject, type Static, Type } from '../../core/schema.ts';
import type { CertificateFile } from '../../platforms/pki/holders.ts';

/** Identifies a certificate and its key without their contents, so that the journal can record it. */
export const PAIR = closedObject({
  certificate: Type.String({ description: 'The path of the certificate.' }),
  key: Type.String({ description: 'The path of its key.' }),
  fingerprint: Type.String({ description: 'The SHA-256 fingerprint of the certificate; empty if it is unreadable.' }),
});

export type Pair = Static<typeof PAIR>;

export const pairOf = ({ path, key, certificates }: CertificateFile & { readonly key: string }): Pair => ({
  certificate: path,
  key,
  fingerprint: certificates[0]?.fingerprint256 ?? '',
});
