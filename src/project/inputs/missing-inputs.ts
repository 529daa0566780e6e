import type { Inventory } from '../../core/inventory.ts';
import { literalText } from '../../core/template.ts';
import type { Json } from '../../core/value.ts';
import { visibleLine } from '../../core/visible.ts';
import { ask, canAsk } from '../../io/ask.ts';
import type { Io } from '../../io/io.ts';
import type { Playbook } from '../../language/analysis/analyze-playbook.ts';
import type { Param, Prompt } from '../../language/analysis/checked-play.ts';
import { type Inputs, typedValue } from '../../language/analysis/inputs.ts';
import { howToWrite } from '../../language/inventory/node-inputs.ts';
import { crypt, saltOf } from '../../language/runtime/crypt.ts';
import { namesNodes } from '../../language/schemas/param-schema.ts';

/**
 * Prompts for missing inputs until each is valid. Without a terminal, returns the inputs unchanged. Throws `Cancelled`
 * at Ctrl-C and at the end of the input.
 */
export async function promptForInputs(
  io: Io,
  { plays }: Playbook,
  inputs: Inputs,
  inventory?: Inventory,
): Promise<Inputs> {
  if (!canAsk(io)) return inputs;
  const values: Record<string, Json> = { ...inputs.values };
  for (const param of plays.flatMap(play => play.params)) {
    if (Object.hasOwn(values, param.name)) continue;
    if (param.prompt) {
      const typed = await promptedValue(io, param, param.prompt);
      if (typed !== undefined) values[param.name] = typed;
      continue;
    }
    if (param.default) continue;
    const { name, description, secret, schema } = param;
    const example = namesNodes(schema) ? atPrompt(name, howToWrite(param, inventory)) : '';
    const about = [description, example, secret ? 'secret, not shown' : ''].filter(Boolean).join('; ');
    for (;;) {
      const typed = await ask(io, `${visibleLine(`${name}${about === '' ? '' : ` (${about})`}`)}: `, { secret });
      if (typed === undefined) return inputs;
      const read = typed === '' ? { fault: 'is required' } : typedValue(param, typed, { inventory });
      if ('value' in read) {
        values[name] = read.value;
        break;
      }
      const fault = read.hint === undefined ? read.fault : `${read.fault}; ${atPrompt(name, read.hint)}`;
      io.out.write(`  ${name} ${secret && typed !== '' ? 'does not match its schema' : visibleLine(fault)}\n`);
    }
  }
  return { ...inputs, values };
}

/** Removes `-e name=` from a hint, because only the value is typed at a prompt. */
const atPrompt = (name: string, hint: string): string => hint.replace(`-e ${name}=`, '');

/** Prompts for an item of `vars_prompt`. Returns undefined if its default is used. */
async function promptedValue(io: Io, param: Param, prompt: Prompt): Promise<string | undefined> {
  const { isHidden: secret, isConfirmed, hash } = prompt;
  for (;;) {
    const typed = await ask(io, promptText(param), { secret });
    const again =
      isConfirmed && typed !== undefined ? await ask(io, `confirm ${promptText(param)}`, { secret }) : typed;
    if (typed !== again) {
      io.out.write('  the two entries differ\n');
      continue;
    }
    const isDefault = typed === '' && param.default !== undefined;
    const text = isDefault ? literalText(param.default) : typed;
    if (hash === undefined || text === undefined) return isDefault ? undefined : typed;
    const salt = hash.salt ?? saltOf(hash.name, count => Buffer.from(io.random(count), 'hex'), hash.saltSize);
    return crypt(text, hash.name, salt);
  }
}

/** Formats a prompt in Ansible's style: `Which unit? [etcd]: `. */
function promptText(param: Param): string {
  const { name, description = name } = param;
  const usual = literalText(param.default);
  const value = usual === undefined ? '' : ` [${usual}]`;
  return `${visibleLine(`${description}${value}`)}: `;
}
