import { readFileSync } from 'node:fs';
import { orUndefined } from '../../core/limits/or-undefined.ts';

/**
 * Returns the command that installs ansible-core on the distribution that an os-release file describes (by default,
 * this machine's).
 */
export function installCommand(release = orUndefined(() => readFileSync('/etc/os-release', 'utf8')) ?? ''): string {
  const family = [...release.matchAll(/^ID(?:_LIKE)?="?([^"\n]*)/gm)].map(([, ids]) => ids).join(' ');
  if (/\b(?:debian|ubuntu)\b/.test(family)) return 'apt install ansible-core';
  if (/\b(?:rhel|fedora|centos)\b/.test(family)) return 'dnf install ansible-core';
  if (/\bsuse\b/.test(family)) return 'zypper install ansible-core';
  return 'pip install ansible-core';
}
