// RHEL 7 has OpenSSH 7.4, systemd 219 and coreutils 8.22. The practice cluster imitates them with `--site rhel7`; this finds the rest by text.
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const TOO_NEW: Readonly<Record<string, RegExp>> = {
  'systemctl --value (systemd 230)': /\bsystemctl\b.*[ ']--value\b/,
  'journalctl --output=short-unix, short-full, short-iso-precise (systemd 230 to 234)': /short-(unix|full|iso-precise)/,
  'journalctl --grep (systemd 237)': /\bjournal(ctl)?\b.*--grep\b/,
  'systemd-run --collect, --pipe, --wait (systemd 232 to 236)': /\bsystemd-run\b.*--(collect|pipe|wait)\b/,
  'sync -f without a fallback (coreutils 8.24)': /\bsync(', '| )(-f|-d|--file-system|--data)\b(?!.*\|\| sync\b)/,
  'env --chdir (coreutils 8.28)': /\benv(', '| )(-C|--chdir)\b/,
  'ssh accept-new, SetEnv (OpenSSH 7.6, 7.8)': /accept-new|\bSetEnv\b/,
};

/** The practice cluster runs on Debian, and the analysis of commands knows the options of all releases. */
const NOT_SENT_TO_HOSTS = /^src\/(lab|generated|host\/shell-analysis)\//;

const lines = globSync(['src/**/*.{ts,sh}', 'playbooks/**/*.yml', 'playbooks/**/files/*'])
  .filter(file => !NOT_SENT_TO_HOSTS.test(file))
  .flatMap(file =>
    readFileSync(file, 'utf8')
      .split('\n')
      .map((text, index) => ({ place: `${file}:${index + 1}`, text })),
  )
  .filter(({ text }) => !/^\s*(#|\/\/|\/?\*)/.test(text));

test.each(Object.entries(TOO_NEW))('no host is asked for %s', (_, pattern) => {
  expect(lines.filter(({ text }) => pattern.test(text)).map(({ place }) => place)).toEqual([]);
});
