import { isList, type Value, type ValueMap } from '../../../core/value.ts';
import { anyMap, anything, booleanType } from '../../types/types.ts';
import type { Call } from '../call.ts';
import type { Slot } from '../missing.ts';
import { OperandError } from '../operand-error.ts';
import { option } from '../signature.ts';
import { pythonText } from '../text.ts';
import { flatTerms, type LookupSpec, textTerms } from './lookup.ts';
import { besidePlaybook } from './lookup-paths.ts';
import { password } from './password.ts';

const linesOf = (text: string): readonly string[] => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));

/** The Ansible settings that are meaningful in quorate. */
const settings: Readonly<Record<string, Value>> = {
  DEFAULT_FORKS: 5,
  DEFAULT_TIMEOUT: 10,
  DEFAULT_REMOTE_USER: null,
  DEFAULT_BECOME_USER: 'root',
  DEFAULT_BECOME_METHOD: 'sudo',
  HOST_KEY_CHECKING: true,
};

function configOfAnsible(call: Call): readonly Value[] {
  const { scope } = call.context;
  // Pass on variables such as `ansible_ssh_port`, which connection settings depend on.
  const names = [...(scope.names?.() ?? [])].filter(name => /^ansible_(?!facts$)\w+$/.test(name));
  const variables = Object.fromEntries(
    names.flatMap((name): readonly (readonly [string, Value])[] => {
      const value = scope.get(name);
      return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
        ? [[name, value]]
        : [];
    }),
  );
  return lookupOfAnsible(call, ['on_missing', 'plugin_type', 'plugin_name'], variables);
}

const URL_OPTIONS_OF_ANSIBLE = [
  'validate_certs',
  'use_proxy',
  'username',
  'password',
  'force',
  'timeout',
  'http_agent',
  'follow_redirects',
];

/** Leaves a call to Ansible's lookup of the same name. It gets those of the `options` that are not null. */
function lookupOfAnsible(call: Call, options: readonly string[], variables: ValueMap = {}): readonly Value[] {
  const { name, context } = call;
  const named = new Map(options.map(key => [key, call.argument(key)] as const).filter(([, value]) => value !== null));
  const found = call
    .machine()
    .plugin({ kind: 'lookup', name, positional: flatTerms(call), named, variables, from: context.from });
  return isList(found) ? found : [found];
}

/** The lookups that run a command on the local machine or read its state. */
export const machineLookups: readonly LookupSpec[] = [
  {
    name: 'env',
    summary:
      'A variable of the environment that quorate was started with; an empty string, or `default`, if it is not set.',
    example: "lookup('env', 'HOME')",
    usesMachine: true,
    find: call => textTerms(call).map(name => call.machine().env(name) ?? call.given('default') ?? ''),
  },
  {
    name: 'vaulted',
    summary: 'The string that Ansible Vault encrypted. `!vault` stands for this lookup.',
    example: "lookup('vaulted', encrypted_token)",
    usesMachine: true,
    find: call =>
      textTerms(call).map(text => {
        const plain = call.machine().openVault(text);
        if (plain !== undefined) return plain;
        throw new OperandError('no given password opens what Ansible Vault encrypted', '--vault-password-file FILE');
      }),
  },
  {
    name: 'pipe',
    summary: 'The output of a shell command that runs on this machine, without the final line break.',
    example: "lookup('pipe', 'git rev-parse HEAD')",
    usesMachine: true,
    find: call => textTerms(call).map(command => outputOf(command, call).trimEnd()),
  },
  {
    name: 'lines',
    summary: 'The output lines of a shell command that runs on this machine.',
    example: "query('lines', 'ls /etc/etcd')",
    usesMachine: true,
    returnsLines: true,
    find: call => textTerms(call).flatMap(command => linesOf(outputOf(command, call))),
  },
  {
    name: 'url',
    summary:
      'The content at a URL, by line unless `split_lines` is false. Options besides that and `headers` need ansible-core.',
    example: "lookup('url', 'https://discovery.etcd.io/new?size=3', split_lines=false)",
    usesMachine: true,
    returnsLines: true,
    options: [
      option('split_lines', booleanType, true),
      option('headers', anyMap, {}),
      ...URL_OPTIONS_OF_ANSIBLE.map(name => option(name, anything, null)),
    ],
    find: call => {
      if (URL_OPTIONS_OF_ANSIBLE.some(name => call.argument(name) !== null))
        return lookupOfAnsible(call, ['split_lines', 'headers', ...URL_OPTIONS_OF_ANSIBLE]);
      const given = call.argument('headers');
      const headers = Object.fromEntries(Object.entries(given ?? {}).map(([name, value]) => [name, pythonText(value)]));
      return textTerms(call).flatMap((url): readonly Slot[] => {
        const text = call.machine().fetch(url, headers);
        return call.flag('split_lines') ? linesOf(text) : [text];
      });
    },
  },
  {
    name: 'password',
    summary:
      'A password that is kept in a file, and generated if the file does not exist. `/dev/null` generates a new one each time.',
    example: "lookup('password', 'credentials/etcd length=20 chars=ascii_letters,digits')",
    usesMachine: true,
    options: [
      option('length', anything, 20),
      option('chars', anything, ['ascii_letters', 'digits', '.,:-_']),
      ...['encrypt', 'ident', 'seed'].map(name => option(name, anything, null)),
    ],
    find: call => textTerms(call).map(term => password(call, term)),
  },
  {
    name: 'config',
    summary: 'A setting of Ansible: those that mean something here, and with ansible-core on this machine all others.',
    example: "lookup('config', 'DEFAULT_BECOME_USER')",
    usesMachine: true,
    options: ['on_missing', 'plugin_type', 'plugin_name'].map(name => option(name, anything, null)),
    find(call) {
      const known = flatTerms(call).map(name =>
        typeof name === 'string' && Object.hasOwn(settings, name) ? settings[name] : undefined,
      );
      return known.includes(undefined) ? configOfAnsible(call) : known.map(value => value ?? null);
    },
  },
];

function outputOf(command: string, call: Call): string {
  const machine = call.machine();
  return machine.run(command, besidePlaybook('.', call.context));
}
