import { existsSync } from 'node:fs';

/** True if tests cannot become other users, because sudo is missing or would need a password. */
export const sudoMissing = !existsSync('/usr/bin/sudo') || process.getuid?.() !== 0;

if (sudoMissing && process.env.CI === 'true')
  throw new Error('sudo is missing, or this is not root: apt-get install sudo');
