import { MODULE_ENVIRONMENT, PORT_OPEN } from '../../host/read-command.ts';
import { withoutScriptNames } from '../../host/scripts/named-script.ts';

const FORMER_MODULE_ENVIRONMENT =
  '{ module load "$1" || { [ -n "$2" ] && module load "$2" 2>/dev/null; }; } >&2 && ' +
  'printf "\\0" && exec env -0 "QUORATE_ETCDCTL=$(command -v etcdctl || true)"';

const FORMER_PORT_TEST = 'bash -c exec 3<>"/dev/tcp/$1/$2" port ';

/** Returns a command in the form in which answers are looked up. Users' cases may write it as an earlier release sent it. */
export function comparable(command: string): string {
  const present = command
    .replace(FORMER_MODULE_ENVIRONMENT, () => MODULE_ENVIRONMENT)
    .replace(FORMER_PORT_TEST, () => `bash -c ${PORT_OPEN} port `);
  return withoutScriptNames(present).replace(/^curl --disable /, 'curl -q ');
}
