import { Type } from '../../core/schema.ts';
import { fixedSwitch } from '../common/common-params.ts';
import { OWNER } from '../common/paths.ts';
import { SYMBOLIC_MODE } from './file-mode.ts';

const noContext = { 'x-quorate-ignored': 'quorate does not set SELinux contexts; use `command: chcon …`' };
const context = (part: string) =>
  Type.Optional(Type.String({ ...noContext, description: `The ${part} of the SELinux context.` }));

export const FILE_MODE = { pattern: `^(0?[0-7]{3,4}|${SYMBOLIC_MODE})$`, 'x-quorate-mode': true };

/** The parameters of all modules that set permissions: `file`, `copy`, `template` … */
export const permissionParams = {
  mode: Type.Optional(
    Type.String({
      ...FILE_MODE,
      description: 'The permissions: octal such as `0644`, or symbolic such as `u=rwX,g=rX`.',
    }),
  ),
  owner: Type.Optional(Type.String({ ...OWNER, description: 'The owner, by name or number.' })),
  group: Type.Optional(Type.String({ ...OWNER, description: 'The group, by name or number.' })),
  attributes: Type.Optional(
    Type.String({
      description: 'Attributes as for chattr(1).',
      'x-quorate-aliases': ['attr'],
      'x-quorate-ignored': 'quorate does not set attributes; use `command: chattr …`',
    }),
  ),
  seuser: context('user'),
  serole: context('role'),
  setype: context('type'),
  selevel: context('level'),
  unsafe_writes: fixedSwitch(false, 'quorate always replaces files atomically'),
};
