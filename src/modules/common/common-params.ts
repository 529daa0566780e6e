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

/** The keywords of a parameter that has no effect, and why. With a value in `same`, quorate does what Ansible does. */
export const ignoredOption = (why: string, same?: readonly (string | number | boolean)[]) => ({
  description: 'Accepted for playbooks of Ansible.',
  'x-quorate-ignored': why,
  ...(same && { 'x-quorate-same': same }),
});

/** A switch of Ansible that quorate always treats as if it had its default value. */
export const fixedSwitch = (value: boolean, why: string) =>
  Type.Boolean({ default: value, ...ignoredOption(why, [value]) });

export const seconds = (fallback: number, description: string) =>
  Type.Number({ minimum: 0, default: fallback, description });

export const stringList = (description: string) => Type.Array(Type.String(), { description });
