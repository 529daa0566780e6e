import { Type } from '../../core/schema.ts';

/** A parameter shared by `copy` and `script`. */
export const DECRYPT = Type.Boolean({
  default: true,
  description:
    'Whether a local file that Ansible Vault encrypted is decrypted, with the password from `--vault-password-file`.',
});

/** A parameter of `command`, `shell` and `script` that ansible-core 2.14 removed, but that many playbooks still use. */
export const WARN = Type.Optional(
  Type.Boolean({ description: 'Accepted for playbooks of older versions of Ansible; it has no effect.' }),
);
