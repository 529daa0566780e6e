import type { Diagnostic } from '../../core/diagnostic.ts';
import type { Span } from '../../core/source.ts';

/** True for text encrypted with Ansible Vault. */
export function isEncrypted(text: string): boolean {
  return text.startsWith('$ANSIBLE_VAULT;');
}

/** True if the diagnostic reports a file that could not be decrypted, which may define any variable. */
export const hidesNames = ({ variant }: Diagnostic): boolean => variant === 'encrypted-file';

/** The first bytes of a file that another program has encrypted, usually as a filter of git. */
const OTHER_ENCRYPTIONS: Readonly<Record<string, readonly string[]>> = {
  age: ['-----BEGIN AGE ENCRYPTED FILE-----', 'age-encryption.org/v1'],
  'git-crypt': ['\0GITCRYPT'],
  OpenPGP: ['-----BEGIN PGP MESSAGE-----'],
  OpenSSL: ['U2FsdGVkX1', 'Salted__'],
  Strongbox: ['# STRONGBOX ENCRYPTED RESOURCE'],
};

/** Returns the name of the program that has encrypted a file, unless that is Ansible Vault. */
export function otherEncryptionOf(text: string): string | undefined {
  return Object.entries(OTHER_ENCRYPTIONS).find(([, starts]) => starts.some(start => text.startsWith(start)))?.[0];
}

/** Reports a whole file that is encrypted in any known way. */
export function encryptedFileDiagnostic(span: Span): Diagnostic | undefined {
  if (isEncrypted(span.source.text)) return vaultDiagnostic(span);
  const program = otherEncryptionOf(span.source.text);
  if (program === undefined) return undefined;
  const message = `this is encrypted with ${program}, which quorate cannot open`;
  return { ...vaultDiagnostic(span), message, hint: 'decrypt the file before a run' };
}

/**
 * Reports content that cannot be decrypted. It is a warning in lint, which needs no password, and an error before a
 * run.
 */
export function vaultDiagnostic(span: Span): Diagnostic {
  return {
    code: 'encrypted-value',
    severity: 'warning',
    doubt: 'not-checked',
    variant: 'encrypted-file',
    message: 'this is encrypted with Ansible Vault, and no given password opens it',
    span,
    hint: 'for a run, give the password: --vault-password-file FILE',
  };
}

/** The warning for a single value that cannot be decrypted, which affects only the tasks that use it. */
export const vaultedValueDiagnostic = (span: Span): Diagnostic => ({
  ...vaultDiagnostic(span),
  variant: undefined,
  message: 'this value is encrypted with Ansible Vault, and no given password opens it',
  hint: 'a task that uses it will fail; give its password: --vault-password-file FILE',
});
