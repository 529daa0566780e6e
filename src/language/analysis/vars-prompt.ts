import { passwordHashNamed } from '../runtime/crypt.ts';
import { OperandError } from '../runtime/operand-error.ts';
import { entry, type MapNode, type Node } from '../syntax/document.ts';
import { checkIdentifier } from '../syntax/identifiers.ts';
import { varsPromptKeywords } from '../syntax/keywords.ts';
import { parseBoolean, parseList, parseTemplate } from '../syntax/parse-values.ts';
import { checkKeywords } from '../syntax/unknown-keywords.ts';
import { literalTemplate, type TypedTemplate } from '../templates/template.ts';
import { anything } from '../types/types.ts';
import { type Analysis, isSecretName } from './analysis.ts';
import type { Param, Prompt } from './checked-play.ts';

const WHAT = 'an item of `vars_prompt`';

/** Converts a play's Ansible-style `vars_prompt` into params. */
export function analyzeVarsPrompt(analysis: Analysis, node: Node): readonly Param[] {
  const items = node.kind === 'map' ? [node] : parseList(analysis, node, '`vars_prompt`', 'a list of inputs');
  return items.flatMap(item => {
    if (item.kind !== 'map') {
      analysis.invalid(item, WHAT, 'a map with a `name`');
      return [];
    }
    checkKeywords(analysis, item, varsPromptKeywords, WHAT);
    return promptIn(analysis, item) ?? [];
  });
}

function promptIn(analysis: Analysis, item: MapNode): Param | undefined {
  const name = entry(item, 'name')?.value;
  if (name?.kind !== 'scalar' || typeof name.value !== 'string') {
    analysis.error('missing-parameter', item.span, `${WHAT} needs a \`name\``);
    return undefined;
  }
  if (!checkIdentifier(analysis, name.value, name.span)) return undefined;
  const [hidden, text, given, confirm] = ['private', 'prompt', 'default', 'confirm'].map(
    key => entry(item, key)?.value,
  );
  const isConfirmed = (confirm && parseBoolean(analysis, confirm, '`confirm`')?.value) ?? false;
  const isHidden = (hidden && parseBoolean(analysis, hidden, '`private`')?.value) ?? true;
  const about = text?.kind === 'scalar' && text.value !== null ? { description: String(text.value) } : {};
  const usual = given && defaultIn(analysis, given);
  return {
    name: name.value,
    span: name.span,
    schema: {},
    type: anything,
    // If `private` is not set, the input is hidden while it is typed but may be harmless, so the variable's name
    // decides whether it is a secret.
    secret: hidden ? isHidden : isSecretName(name.value),
    prompt: { isHidden, isConfirmed, ...hashIn(analysis, item) },
    ...about,
    default: usual,
  };
}

/** Reads a prompt's password hashing options from `encrypt`, `salt` and `salt_size`. */
function hashIn(analysis: Analysis, item: MapNode): Pick<Prompt, 'hash'> {
  const [encrypt, salt, saltSize] = ['encrypt', 'salt', 'salt_size'].map(key => entry(item, key)?.value);
  if (encrypt?.kind !== 'scalar' || encrypt.value === null) return {};
  try {
    const name = passwordHashNamed(String(encrypt.value));
    const size = saltSize?.kind === 'scalar' && typeof saltSize.value === 'number' ? { saltSize: saltSize.value } : {};
    const given = salt?.kind === 'scalar' && salt.value !== null ? { salt: String(salt.value) } : {};
    return { hash: { name, ...given, ...size } };
  } catch (error) {
    if (!(error instanceof OperandError)) throw error;
    analysis.error('invalid-value', encrypt.span, error.message, { hint: error.hint });
    return {};
  }
}

/** Parses a prompt's default as a string, as if the user had typed it. */
function defaultIn(analysis: Analysis, node: Node): TypedTemplate | undefined {
  if (node.kind === 'scalar' && node.value === null) return undefined;
  return node.kind === 'scalar' && typeof node.value !== 'string'
    ? literalTemplate(String(node.value), node.span)
    : parseTemplate(analysis, node);
}
