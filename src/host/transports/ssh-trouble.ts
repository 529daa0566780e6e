import { type Advice, joinAdvice } from '../../core/commands/advice.ts';
import type { Presence, Trouble } from '../../core/failure.ts';

interface KnownError {
  readonly sign: RegExp;
  /** The reason, or a function that builds it from the matched text. */
  readonly why: string | ((found: string) => string);
  readonly advice: (target: Target) => Advice;
  /** The state of the host, as far as the error reveals it. If it is absent, the host may be off. */
  readonly presence?: Presence;
}

interface Target {
  readonly name: string;
  readonly address: string;
  /** A command that reproduces the problem, such as `ssh -p 22 root@10.141.0.2 true`. */
  readonly command: string;
}

const offer = (purpose: string, command: string): Advice => ({ choices: [{ purpose, command }] });
const runOn = ({ command }: Target, line: string): string => `${command.replace(/ true$/, '')} ${line}`;
const tryAgain = ({ command }: Target): Advice => offer('To try the connection', command);
const mayBeOff = (target: Target): Advice =>
  joinAdvice(offer('Is it powered on? Under BCM, ask', `cmsh -c "device status ${target.name}"`), tryAgain(target));

const tooSlow: Omit<KnownError, 'sign'> = {
  why: 'it answers too slowly',
  advice: t => offer('It may be busy. Try again, or see what it does', runOn(t, 'uptime')),
  presence: 'busy',
};

// The messages are OpenSSH's (ssh.c, sshconnect.c, sshconnect2.c) and the C library's; the first is the driver's
// (driver.ts).
const KNOWN_ERRORS: readonly KnownError[] = [
  {
    sign: /jobs cannot be recorded in \S+ there/,
    why: found => found,
    advice: t => offer('To see whether its file system is full', runOn(t, 'df -h /run /tmp')),
    presence: 'locked',
  },
  {
    sign: /REMOTE HOST IDENTIFICATION HAS CHANGED|host key for .* has changed/i,
    why: 'its host key is not the one in known_hosts',
    advice: t =>
      joinAdvice(
        offer('If the node was reinstalled, remove the old key', `ssh-keygen -R ${t.address}`),
        offer('Then', t.command),
      ),
    presence: 'locked',
  },
  {
    sign: /Host key verification failed|host key is known/i,
    why: 'its host key is not in known_hosts',
    advice: t => offer('Log in once, and compare the fingerprint', t.command),
    presence: 'locked',
  },
  {
    sign: /Permission denied|Too many authentication failures|No more authentication methods/i,
    why: 'ssh may not log in there',
    advice: t => offer('A login without a password must work', t.command),
    presence: 'locked',
  },
  {
    sign: /Could not resolve hostname/i,
    why: 'its name has no address',
    advice: t => ({ note: `check the spelling of ${t.address}, or give the host an address in the inventory` }),
    presence: 'locked',
  },
  { sign: /timed out during banner exchange/i, ...tooSlow },
  {
    sign: /timed out|timeout/i,
    why: 'it does not answer (timed out)',
    advice: mayBeOff,
  },
  {
    sign: /No route to host|Network is unreachable|Host is down/i,
    why: 'there is no way to it through the network',
    advice: mayBeOff,
  },
  {
    sign: /Connection refused/i,
    why: 'it refuses the connection: no sshd listens there',
    advice: t => offer('Is it still booting? To try the connection', t.command),
    presence: 'locked',
  },
  {
    sign: /Connection (reset|closed)|kex_exchange_identification|Broken pipe/i,
    why: 'it closed the connection at once',
    advice: t => joinAdvice(offer('At its console, see the log', 'journalctl -u ssh -u sshd'), tryAgain(t)),
    presence: 'locked',
  },
  {
    sign: /ENOENT/,
    why: 'there is no ssh on this machine',
    advice: () => offer('To install it', 'apt-get install openssh-client'),
    presence: 'locked',
  },
  { sign: /its shell did not answer/, ...tooSlow },
];

/** Explains why ssh failed to connect, based on its stderr. */
export function explainSshFailure(stderr: string, target: Target): Trouble & Pick<KnownError, 'presence'> {
  for (const { sign, why, advice, ...more } of KNOWN_ERRORS) {
    const found = sign.exec(stderr)?.[0];
    if (found !== undefined) return { why: typeof why === 'string' ? why : why(found), ...advice(target), ...more };
  }
  const last = stderr.trim().split('\n').at(-1) ?? '';
  return { why: last || 'ssh ended without saying why', ...tryAgain(target) };
}
