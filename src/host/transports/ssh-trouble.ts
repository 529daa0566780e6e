import type { Presence, Trouble } from '../../core/failure.ts';

interface KnownError {
  readonly sign: RegExp;
  /** The reason, or a function that builds it from the matched text. */
  readonly why: string | ((found: string) => string);
  readonly hint: (target: Target) => string;
  /** The state of the host, as far as the error reveals it. If it is absent, the host may be off. */
  readonly presence?: Presence;
}

interface Target {
  readonly name: string;
  readonly address: string;
  /** A command that reproduces the problem, such as `ssh -p 22 root@10.141.0.2 true`. */
  readonly command: string;
}

const tooSlow: Omit<KnownError, 'sign'> = {
  why: 'it answers too slowly',
  hint: t => `it may be busy; try again, or see what it does: ${t.command.replace(/ true$/, '')} uptime`,
  presence: 'busy',
};

// The messages are OpenSSH's (ssh.c, sshconnect.c, sshconnect2.c) and the C library's; the first is the driver's
// (driver.ts).
const KNOWN_ERRORS: readonly KnownError[] = [
  {
    sign: /jobs cannot be recorded in \S+ there/,
    why: found => found,
    hint: t => `is its file system full? ${t.command.replace(/ true$/, '')} df -h /run /tmp`,
    presence: 'locked',
  },
  {
    sign: /REMOTE HOST IDENTIFICATION HAS CHANGED|host key for .* has changed/i,
    why: 'its host key is not the one in known_hosts',
    hint: t => `if the node was reinstalled, remove the old key: ssh-keygen -R ${t.address}; then: ${t.command}`,
    presence: 'locked',
  },
  {
    sign: /Host key verification failed|host key is known/i,
    why: 'its host key is not in known_hosts',
    hint: t => `log in once and compare the fingerprint: ${t.command}`,
    presence: 'locked',
  },
  {
    sign: /Permission denied|Too many authentication failures|No more authentication methods/i,
    why: 'ssh may not log in there',
    hint: t => `a login without a password must work: ${t.command}`,
    presence: 'locked',
  },
  {
    sign: /Could not resolve hostname/i,
    why: 'its name has no address',
    hint: t => `check the spelling of ${t.address}, or give the host an address in the inventory`,
    presence: 'locked',
  },
  { sign: /timed out during banner exchange/i, ...tooSlow },
  {
    sign: /timed out|timeout/i,
    why: 'it does not answer (timed out)',
    hint: t =>
      `is it powered on? Under BCM, ask: cmsh -c "device status ${t.name}". To try the connection: ${t.command}`,
  },
  {
    sign: /No route to host|Network is unreachable|Host is down/i,
    why: 'there is no way to it through the network',
    hint: t =>
      `is it powered on? Under BCM, ask: cmsh -c "device status ${t.name}". To try the connection: ${t.command}`,
  },
  {
    sign: /Connection refused/i,
    why: 'it refuses the connection: no sshd listens there',
    hint: t => `is it still booting? ${t.command}`,
    presence: 'locked',
  },
  {
    sign: /Connection (reset|closed)|kex_exchange_identification|Broken pipe/i,
    why: 'it closed the connection at once',
    hint: t => `see its log: journalctl -u ssh -u sshd; then: ${t.command}`,
    presence: 'locked',
  },
  {
    sign: /ENOENT/,
    why: 'there is no ssh on this machine',
    hint: () => 'install it: apt-get install openssh-client',
    presence: 'locked',
  },
  { sign: /its shell did not answer/, ...tooSlow },
];

/** Explains why ssh failed to connect, based on its stderr. */
export function explainSshFailure(stderr: string, target: Target): Trouble & Pick<KnownError, 'presence'> {
  for (const { sign, why, hint, ...more } of KNOWN_ERRORS) {
    const found = sign.exec(stderr)?.[0];
    if (found !== undefined) return { why: typeof why === 'string' ? why : why(found), hint: hint(target), ...more };
  }
  const last = stderr.trim().split('\n').at(-1) ?? '';
  return { why: last || 'ssh ended without saying why', hint: `try: ${target.command}` };
}
