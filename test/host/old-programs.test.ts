// RHEL 7 has OpenSSH 7.4, systemd 219, coreutils 8.22, util-linux 2.23, curl 7.29 and bash 4.2. The practice cluster imitates
// some of them with `--site rhel7`; this finds the rest by text.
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
  'setpriv, which Ubuntu 18.04 lacks': /\bsetpriv(', '| )--(reuid|init-groups)/,
  'curl --disable in place of -q (curl 7.50)': /(?<!\^)curl --disable|'--disable'/,
  'curl --fail-with-body, --no-progress-meter, --tls-max, --retry-all-errors (curl 7.54 to 7.76)':
    /--(fail-with-body|no-progress-meter|tls-max|retry-all-errors)\b/,
  'head, tail or cut with -z (coreutils 8.25)': /\b(head|tail|cut) -z\b/,
  'ip -json, ip -brief, ss -H (iproute 4)': /\bip -(j|br)|\bss -[a-z]*H/,
  'openssl -addext, -ext (OpenSSL 1.1.1)': /\bopenssl\b.* '?-(addext|ext)\b/,
  'wait -n, local -n, mapfile -d, the transformations with @ (bash 4.3, 4.4)':
    /\b(wait|local|declare) -n\b|\bmapfile -d|\$\{\w+@[QEPAa]\}/,
};

/** The practice cluster runs on Debian. The analysis of commands and Ansible's modules know the options of all releases. */
const NOT_SENT_TO_HOSTS = /^src\/(lab|generated|host\/shell-analysis)\/|known-modules\.ts$/;

const lines = globSync(['src/**/*.{ts,sh}', 'playbooks/**/*.yml', 'playbooks/**/files/*'])
  .filter(file => !NOT_SENT_TO_HOSTS.test(file))
  .flatMap(file =>
    readFileSync(file, 'utf8')
      .split('\n')
      .map((text, index) => ({ place: `${file}:${index + 1}`, text })),
  )
  .filter(({ text }) => !/^\s*(#|\/\/|\/?\*)/.test(text));

test.each(Object.entries(TOO_NEW))('no command for a host uses %s, which RHEL 7 lacks', (_, pattern) => {
  expect(lines.filter(({ text }) => pattern.test(text)).map(({ place }) => place)).toEqual([]);
});

/** Returns the substitutions that bash before 4.4 ends too early, at the parenthesis after a pattern of `case`. */
function cutSubstitutions(script: string): readonly string[] {
  return [...script.matchAll(/\$\(/g)].flatMap(({ index }) => {
    let [depth, openCases] = [0, 0];
    for (const [token] of script.slice(index).matchAll(/\\.|'[^']*'|"[^"]*"|\$\{[^}]*\}|[()]|\b(case|esac)\b/g)) {
      depth += Number(token === '(') - Number(token === ')');
      openCases += Number(token === 'case') - Number(token === 'esac');
      if (depth === 0) break;
    }
    return openCases > 0 ? [script.slice(index, index + 60)] : [];
  });
}

test('every `case` pattern in a command substitution has the opening parenthesis that old bash needs', () => {
  expect(cutSubstitutions('x=$(case $1 in (a) echo ")" ;; b) echo b; esac)')).toHaveLength(1);
  const files = Map.groupBy(lines, ({ place }) => place.split(':')[0]);
  expect([...files.values()].flatMap(own => cutSubstitutions(own.map(({ text }) => text).join('\n')))).toEqual([]);
});
