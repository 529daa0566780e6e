import { Failure } from '../../core/failure.ts';
import type { Become, InventoryHost } from '../../core/inventory.ts';
import type { NoDriver } from './channel.ts';
import type { Child } from './child.ts';
import { quote } from './quote.ts';

type BecomeSettings = Pick<InventoryHost, 'become' | 'becomePassword'>;

/**
 * Builds the sudo command that runs a program as the `become` user, without a terminal prompt. With a password, stdin
 * must begin with `passwordLines`. The first line is used to test the password, so that a wrong one fails only once and
 * sudo never reads other input as a password.
 */
export function sudoCommand({ user, flags }: Become, hasPassword: boolean, argv: readonly string[]): string {
  const text = (words: readonly string[]) => words.map(word => quote(word)).join(' ');
  // Users often copy Ansible's default flags. Drop `-n` and `-S`, which are added below as needed.
  const userFlags = flags.filter(flag => flag !== '-n' && flag !== '-S');
  const sudo = (how: readonly string[], program = argv) =>
    text(['sudo', ...userFlags, ...how, '-u', user, '--', ...program]);
  if (!hasPassword) return sudo(['-n']);
  const [passwordFlags, trial] = [
    ['-k', '-S', '-p', ''],
    ['sh', '-c', ':'],
  ];
  const script = [
    'IFS= read -r line',
    `if ${sudo(['-k', '-n'], trial)} 2>/dev/null </dev/null; then read -r line; exec ${sudo(['-n'])}; fi`,
    `printf '%s\\n' "$line" | ${sudo(passwordFlags, trial)} || exit`,
    `exec ${sudo(passwordFlags)}`,
  ];
  return text(['sh', '-c', script.join('; ')]);
}

/** Returns the password lines that `sudoCommand` consumes from stdin before the program starts. */
export function passwordLines({ become, becomePassword }: BecomeSettings): string {
  return become && becomePassword !== undefined ? `${becomePassword}\n`.repeat(2) : '';
}

/** Sends the password to a process that runs `shellAs`. */
export function withPassword(host: BecomeSettings, child: Child): Child {
  const lines = passwordLines(host);
  if (lines !== '') child.stdin.write(lines);
  return child;
}

/**
 * Returns shell code that runs `command`, which must not contain single quotes. With `become`, it runs as that user, in
 * their home directory.
 */
export function shellAs({ become, becomePassword }: BecomeSettings, command: string): string {
  if (!become) return `exec sh -c '${command}'`;
  const argv = ['sh', '-c', `cd 2>/dev/null || cd /; ${command}`];
  return `exec ${sudoCommand(become, becomePassword !== undefined, argv)}`;
}

interface KnownError {
  readonly sign: RegExp;
  readonly why: (host: string, user: string) => string;
  readonly note: (user: string) => string;
}

// Known error messages from sudo (plugins/sudoers, 1.9), and from shells for a missing program.
const KNOWN_ERRORS: readonly KnownError[] = [
  {
    sign: /incorrect password|try again/i,
    why: host => `sudo on ${host} does not accept the password`,
    note: () => 'give that of the login user: -K, --become-password-file FILE or `ansible_become_password`',
  },
  {
    sign: /password is required|terminal is required|askpass/i,
    why: (host, user) => `sudo on ${host} wants a password before it becomes ${user}`,
    note: user =>
      `give it with -K, or allow it without one: LOGIN ALL=(${user}) NOPASSWD: ALL in sudoers; or log in as ${user}`,
  },
  {
    sign: /unknown user/i,
    why: (host, user) => `there is no user ${user} on ${host}`,
    note: () => 'check the spelling of become_user',
  },
  {
    sign: /sudo: (not found|command not found)|sudo: No such file/i,
    why: host => `there is no sudo on ${host}`,
    note: user => `install it; a playbook that logs in as ${user} can also do without \`become\``,
  },
];

/** Explains why switching users failed. Returns undefined if sudo was not the cause. */
export function becomeFailure(
  { name, become }: Pick<InventoryHost, 'name' | 'become'>,
  { stderr }: NoDriver,
): Failure | undefined {
  if (!become || !/\bsudo\b/.test(stderr)) return undefined;
  for (const { sign, why, note } of KNOWN_ERRORS) {
    if (sign.test(stderr)) return new Failure('become-failed', why(name, become.user), { note: note(become.user) });
  }
  const last = stderr.trim().split('\n').at(-1) ?? '';
  return new Failure('become-failed', `${name}: cannot become ${become.user}: ${last}`, {
    choices: [{ purpose: 'See what is allowed there', command: `ssh ${name} sudo -l` }],
  });
}
