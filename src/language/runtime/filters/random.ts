import { digest } from '../../../core/digest.ts';
import type { Value } from '../../../core/value.ts';
import { anything, booleanType, integerType, itemsOf, listOf, stringType } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { crypt, passwordHashes, passwordHashNamed, saltOf } from '../crypt.ts';
import { OperandError } from '../operand-error.ts';
import { PythonRandom } from '../python/random.ts';
import { type FilterSpec, orNone, type ParameterSpec } from '../signature.ts';
import { pythonText } from '../text.ts';
import { decryptVault, encryptVault, isVaulted } from '../vault.ts';

const seed: ParameterSpec = { name: 'seed', type: anything, default: null };

/**
 * Creates the random generator for a call. Without a seed, its values vary by run, source position, host and item, as
 * in Ansible, but are the same in a run, its dry run and its resume.
 */
export function randomFor(call: Call, given: Value): PythonRandom {
  if (given !== null) return new PythonRandom(given);
  const { scope, from, at } = call.context;
  const around = ['inventory_hostname', 'item', 'loop'].map(name => pythonText(scope.get(name) ?? null));
  return new PythonRandom([call.machine().seed, from, String(at), ...around].join('\0'));
}

const asValue = (number: bigint): Value => (Number.isSafeInteger(Number(number)) ? Number(number) : String(number));

function chosen(call: Call): Value {
  const random = randomFor(call, call.argument('seed'));
  const { input } = call;
  if (typeof input !== 'number') {
    const items = call.items();
    if (items.length === 0) throw new OperandError('there is nothing to choose from');
    return items[Number(random.below(BigInt(items.length)))] ?? null;
  }
  const start = BigInt(call.optionalWhole('start') ?? 0);
  const step = BigInt(call.optionalWhole('step') || 1);
  const count = (BigInt(Math.trunc(input)) - start + step - (step > 0n ? 1n : -1n)) / step;
  if (count <= 0n) throw new OperandError('there is no number to choose');
  return asValue(start + step * random.below(count));
}

const ansibleNamespace = '361E6D51-FAEC-444A-9079-341386DA8E2E';

/** Generates a version 5 UUID, which depends only on the namespace and the string. */
function uuidOf(text: string, namespace: string): string {
  const space = namespace.replace(/[-{}]/g, '');
  if (!/^[0-9a-f]{32}$/i.test(space)) throw new OperandError('`namespace` is no UUID');
  const hash = digest('sha1', Buffer.concat([Buffer.from(space, 'hex'), Buffer.from(text)])).subarray(0, 16);
  hash.writeUInt8((hash.readUInt8(6) & 0x0f) | 0x50, 6);
  hash.writeUInt8((hash.readUInt8(8) & 0x3f) | 0x80, 8);
  return hash.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

export const randomFilters: readonly FilterSpec[] = [
  {
    name: 'random',
    summary:
      'A random item of the list, or an integer from `start` (0) up to but not including the value. With a `seed`, the result is always the same as in Ansible.',
    examples: [
      { expression: "59 | random(seed='node001')", value: 3 },
      { expression: "['a', 'b', 'c'] | random(seed='node001')", value: 'a' },
    ],
    input: anything,
    parameters: [orNone('start', integerType), orNone('step', integerType), seed],
    usesMachine: call => call.argument('seed') === null,
    returns: input => (input.kind === 'integer' ? integerType : itemsOf(input)),
    apply: chosen,
  },
  {
    name: 'shuffle',
    summary: 'The list in a random order; with a `seed` always the same one. A value that is not a list is unchanged.',
    examples: [{ expression: "[1, 2, 3, 4, 5, 6] | shuffle(seed='node001')", value: [3, 4, 5, 2, 6, 1] }],
    input: anything,
    parameters: [seed],
    usesMachine: call => call.argument('seed') === null,
    returns: input => (input.kind === 'list' ? listOf(itemsOf(input)) : anything),
    apply: call => {
      const { input } = call;
      const isIterable = typeof input === 'object' ? input !== null : typeof input === 'string';
      return isIterable ? randomFor(call, call.argument('seed')).shuffled(call.items()) : input;
    },
  },
  {
    name: 'to_uuid',
    summary: 'A UUID that is always the same for the same string.',
    examples: [{ expression: "'node001' | to_uuid", value: '54ba0af9-ed3f-5544-9607-cdf07eb522d6' }],
    input: stringType,
    parameters: [{ name: 'namespace', type: stringType, default: ansibleNamespace }],
    returns: () => stringType,
    apply: call => uuidOf(call.text(), call.textArgument('namespace')),
  },
  {
    name: 'password_hash',
    summary: `The password hashed for /etc/shadow with one of ${passwordHashes.slice(0, 3).join(', ')}. Without a \`salt\`, the result differs each time.`,
    examples: [
      {
        expression: "'secret' | password_hash('sha512', 'abcdefgh', rounds=5000)",
        value: '$6$abcdefgh$ltjgWl6579NluT/Vi1nwEvcil.G5Nbc4NiXZaNGStk8PSwGfQv72N2CKPPrVACtLtip/cZ/1GM/O6IND4WQhG.',
      },
    ],
    input: stringType,
    parameters: [
      { name: 'hashtype', type: stringType, default: 'sha512' },
      orNone('salt', stringType),
      orNone('salt_size', integerType),
      orNone('rounds', integerType),
      orNone('ident', stringType),
    ],
    usesMachine: call => call.argument('salt') === null,
    returns: () => stringType,
    apply: call => {
      const hash = passwordHashNamed(call.textArgument('hashtype'));
      const salt = call.optionalText('salt') ?? saltOf(hash, count => call.machine().secretBytes(count));
      const rounds = call.optionalWhole('rounds');
      return crypt(call.text(), hash, salt, rounds);
    },
  },
  {
    name: 'vault',
    summary: 'The string encrypted with Ansible Vault, as `ansible-vault` reads it.',
    examples: [
      { expression: "'a' | vault('secret', 'a salt of thirty-two characters!') | unvault('secret')", value: 'a' },
    ],
    input: stringType,
    parameters: [
      { name: 'secret', type: stringType },
      orNone('salt', stringType),
      { name: 'vault_id', type: stringType, default: 'filter_default' },
      { name: 'wrap_object', type: booleanType, default: false },
      orNone('vaultid', stringType),
    ],
    usesMachine: call => call.argument('salt') === null,
    returns: () => stringType,
    apply: call => {
      const salt = call.optionalText('salt');
      const bytes = salt === undefined ? call.machine().secretBytes(32) : Buffer.from(salt);
      const id = call.textArgument('vault_id');
      return encryptVault(call.text(), call.textArgument('secret'), bytes, id === 'filter_default' ? undefined : id);
    },
  },
  {
    name: 'unvault',
    summary: 'The string that was encrypted with Ansible Vault. Any other string stays as it is.',
    examples: [{ expression: "'plain' | unvault('secret')", value: 'plain' }],
    input: stringType,
    parameters: [
      { name: 'secret', type: stringType },
      { name: 'vault_id', type: stringType, default: '' },
      orNone('vaultid', stringType),
    ],
    returns: () => stringType,
    apply: call => (isVaulted(call.text()) ? decryptVault(call.text(), call.textArgument('secret')) : call.text()),
  },
];
