import { posix } from 'node:path';
import type { FoundFile } from '../../../core/template.ts';
import { anything, listOf, stringType } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { readNetwork } from '../ip-network.ts';
import { OperandError } from '../operand-error.ts';
import { orNone, type TestSpec } from '../signature.ts';
import { isVaulted } from '../vault.ts';

/** Builds a Jinja test that inspects a path on the machine that runs quorate. */
function lying(names: readonly [string, ...string[]], summary: string, holds: (found: FoundFile) => boolean): TestSpec {
  const [name, ...aliases] = names;
  return {
    name,
    aliases,
    summary,
    examples: [{ expression: `'' is ${name}`, value: false }],
    input: stringType,
    parameters: [],
    usesMachine: call => call.text() !== '',
    holds: call => {
      const found = call.text() === '' ? undefined : call.machine().look(call.text());
      return found !== undefined && holds(found);
    },
  };
}

const scheme = /^([A-Za-z][A-Za-z0-9+.-]*):/;

function hasScheme(call: Call): boolean {
  const found = scheme.exec(call.text())?.[1]?.toLowerCase() ?? '';
  const wanted = call.argument('schemes');
  return wanted === null || call.listArgument('schemes').includes(found);
}

const schemes = orNone('schemes', listOf(stringType));

export const fileTests: readonly TestSpec[] = [
  lying(
    ['exists'],
    'True if there is something at the path on the machine that runs quorate.',
    ({ kind }) => kind !== undefined,
  ),
  lying(
    ['file', 'is_file'],
    'True if the path is a file on the machine that runs quorate.',
    ({ kind }) => kind === 'file',
  ),
  lying(
    ['directory', 'is_dir'],
    'True if the path is a directory on the machine that runs quorate.',
    ({ kind }) => kind === 'directory',
  ),
  lying(['link', 'is_link'], 'True if the path is a link on the machine that runs quorate.', ({ isLink }) => isLink),
  lying(['link_exists'], 'True if there is something at the path, even a broken link.', () => true),
  lying(
    ['mount', 'is_mount'],
    'True if something is mounted at the path on the machine that runs quorate.',
    ({ isMount }) => isMount,
  ),
  {
    name: 'same_file',
    aliases: ['is_same_file'],
    summary: 'True if two paths lead to the same file on the machine that runs quorate.',
    examples: [{ expression: "'/' is same_file('/')", value: true }],
    input: stringType,
    parameters: [{ name: 'other', type: stringType }],
    usesMachine: call => call.text() !== call.textArgument('other'),
    holds: call => {
      if (call.text() === call.textArgument('other')) return true;
      const [one, other] = [call.text(), call.textArgument('other')].map(path => call.machine().look(path)?.realPath);
      if (one === undefined || other === undefined) throw new OperandError('there is no file at one of the paths');
      return one === other;
    },
  },
  {
    name: 'abs',
    aliases: ['is_abs'],
    summary: 'True for an absolute path.',
    examples: [
      { expression: "'/var' is abs", value: true },
      { expression: "'var' is abs", value: false },
    ],
    input: anything,
    parameters: [],
    holds: call => posix.isAbsolute(call.text()),
  },
  {
    name: 'uri',
    summary: 'True for any string that can be read as a URI; with `schemes` only for these.',
    examples: [{ expression: "'etcd://a' is uri(['http'])", value: false }],
    input: stringType,
    parameters: [schemes],
    holds: hasScheme,
  },
  {
    name: 'url',
    summary: 'True for a URL: it names a host, or has the scheme `file`.',
    examples: [{ expression: "'https://10.0.0.1:2379' is url", value: true }],
    input: stringType,
    parameters: [schemes],
    holds: call => hasScheme(call) && /^([A-Za-z][A-Za-z0-9+.-]*:)?\/\/[^/]|^file:/i.test(call.text()),
  },
  {
    name: 'urn',
    summary: 'True for a URN.',
    examples: [{ expression: "'urn:isbn:1' is urn", value: true }],
    input: stringType,
    parameters: [],
    holds: call => /^urn:/i.test(call.text()),
  },
  {
    name: 'vault_encrypted',
    summary: 'True for a string that Ansible Vault encrypted.',
    examples: [{ expression: "'plain' is vault_encrypted", value: false }],
    input: anything,
    parameters: [],
    holds: call => isVaulted(call.text()) || call.context.scope.machine?.wasEncrypted(call.text()) === true,
  },
  ...([undefined, 4, 6] as const).map((version): TestSpec => {
    const name = version === undefined ? 'ip' : `ipv${version}`;
    const [yes, no] = version === 6 ? ["'::1'", "'10.0.0.1'"] : ["'10.0.0.1'", "'node001'"];
    return {
      name,
      aliases: [`${name}_address`],
      summary: `True for an address or a network of ${version === undefined ? 'IPv4 or IPv6' : `IPv${version}`}.`,
      examples: [
        { expression: `${yes} is ${name}`, value: true },
        { expression: `${no} is ${name}`, value: false },
      ],
      input: anything,
      parameters: [],
      holds: call => {
        const found = readNetwork(call.text());
        return found !== undefined && (version === undefined || found.version === version);
      },
    };
  }),
];
