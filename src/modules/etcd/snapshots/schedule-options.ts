// The inputs of a schedule that its script reads from a file: the daily snapshots and the copies off the site.
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { Type } from '../../../core/schema.ts';
import { REMOTE } from '../../../etcd/client/offsite/copies.ts';
import { rcloneConfigOf, readScheduleOptions } from '../../../etcd/client/offsite/schedule-files.ts';
import { readCommand } from '../../../host/read-command.ts';

export const NO_OPTIONS = {
  keep_days: '0',
  remote: '',
  recipient: '',
  remote_keep: '0',
  kubernetes_files: 'false',
  api_hosts: '',
};

export type Options = typeof NO_OPTIONS;

const COUNT = { pattern: /^(0|[1-9]\d{0,5})$/, expected: 'a whole number' };

/** A key of ssh may be followed by its comment. */
const RECIPIENT = '(age1[a-z0-9]{58,}|ssh-(ed25519|rsa) [A-Za-z0-9+/=]{68,}( [\\w@.-]+)*)';

const RULES: Readonly<Record<keyof Options, { readonly pattern: RegExp; readonly expected: string }>> = {
  keep_days: COUNT,
  remote: { pattern: REMOTE, expected: 'a remote of rclone, as NAME:PATH, with only letters, digits and _ . + - /' },
  recipient: {
    pattern: new RegExp(`^${RECIPIENT}(,${RECIPIENT})*$`),
    expected: 'a public key of age, as `age-keygen -y KEY_FILE` prints it, or of ssh',
  },
  remote_keep: COUNT,
  kubernetes_files: { pattern: /^(true|false)$/, expected: 'true or false' },
  api_hosts: { pattern: /^\w[\w.,-]*$/, expected: 'a list of hosts' },
};

const isOption = (name: string): name is keyof Options => Object.hasOwn(RULES, name);

export const optionsParam = Type.Record(Type.String(), Type.String(), {
  default: {},
  description: 'The further inputs of `schedule-snapshots`; an empty one is not to change.',
});

export const optionFields = {
  options: Type.Object({
    keep_days: Type.String(),
    remote: Type.String({ description: 'Empty if no copies are made.' }),
    recipient: Type.String(),
    remote_keep: Type.String(),
    kubernetes_files: Type.String(),
    api_hosts: Type.String({ description: 'The hosts from which a head node gets the files of Kubernetes.' }),
  }),
  rclone_config_on: Type.String({
    description: "A host that has the schedule's own configuration of rclone; empty if there is none.",
  }),
};

/** Applies the options that are not empty. An error never quotes a value, which may be a private key. */
function withGiven(options: Options, given: Iterable<readonly [string, string]>, place = ''): Options {
  const result = { ...options };
  for (const [name, value] of given) {
    if (!isOption(name)) throw new Failure('invalid-value', `a schedule has no option ${name}${place}`);
    if (value === '') continue;
    if (!RULES[name].pattern.test(value))
      throw new Failure('invalid-value', `${name}${place} must be ${RULES[name].expected}`);
    result[name] = value;
  }
  return result;
}

/** Reads the options of a host's schedule. Throws Failure `invalid-value` if quorate would not have written them. */
export async function readOptions(host: Probe): Promise<{ options: Options; rclone_config_on: string }> {
  const options = withGiven(NO_OPTIONS, await readScheduleOptions(host), ` in the schedule on ${host.name}`);
  const hasConfig =
    options.remote !== '' && (await host.read(readCommand(['test', '-f', rcloneConfigOf(host)]))).code === 0;
  return { options, rclone_config_on: hasConfig ? host.name : '' };
}

/** Completes the given options with the present ones. Throws Failure `invalid-value` if they do not fit together. */
export function completeOptions(given: Readonly<Record<string, string>>, present: Options): Options {
  const options =
    given.remote === 'none'
      ? withGiven({ ...NO_OPTIONS, keep_days: present.keep_days }, Object.entries({ ...given, remote: '' }))
      : withGiven(present, Object.entries(given));
  if (options.remote !== '' && options.recipient === '')
    throw new Failure(
      'invalid-value',
      'a remote needs a recipient, because snapshots never leave the site unencrypted',
      {
        note: 'make a key with `age-keygen -o FILE`, and give the public key that it prints: -e recipient=age1…',
      },
    );
  const needsRemote = (['recipient', 'remote_keep', 'kubernetes_files'] as const).find(
    name => options[name] !== NO_OPTIONS[name],
  );
  if (options.remote === '' && needsRemote)
    throw new Failure('invalid-value', `${needsRemote} is about copies off the site, and the schedule makes none`, {
      note: 'name their place: -e remote=NAME:PATH',
    });
  return options;
}
