import { parseAnsibleBoolean } from '../../core/ansible/connection-vars.ts';
import { ask } from '../../io/ask.ts';
import type { Io } from '../../io/io.ts';
import type { Conventions } from '../../io/io-parts.ts';
import { printDiagnostics } from '../../io/print-diagnostics.ts';
import { passwordIn } from './vault.ts';

/** Adds the password of sudo, if the settings ask for one. */
export async function withConventions(io: Io, conventions: Conventions): Promise<Io | undefined> {
  const { become_password_file: file, become_ask_pass: asks = 'no' } = conventions.settings;
  if (file === undefined && !parseAnsibleBoolean(asks)) return { ...io, conventions };
  const becomePassword =
    file === undefined
      ? await ask(io, 'BECOME password: ', { secret: true })
      : passwordIn(io, file, '--become-password-file');
  if (becomePassword !== undefined && !becomePassword.includes('\n'))
    return { ...io, conventions: { ...conventions, becomePassword } };
  const message =
    file === undefined
      ? 'the password of sudo cannot be asked for without a terminal'
      : `${file} has more than one line`;
  const hint = 'name a file with only the password: --become-password-file FILE';
  await printDiagnostics(io, [{ code: 'missing-input', severity: 'error', message, hint }]);
  return undefined;
}
