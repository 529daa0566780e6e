// The inputs of a playbook, for completion.
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { visibleLine } from '../core/visible.ts';
import type { Io } from '../io/io.ts';
import { playbookPath, shippedNames } from '../io/playbook-paths.ts';
import { childOf, entriesIn } from '../language/syntax/document.ts';
import { parseYaml } from '../language/syntax/yaml.ts';
import { loadPlaybook } from '../project/playbook.ts';

interface Input {
  readonly name: string;
  readonly description?: string | undefined;
}

/** Returns the params of a playbook. The user's own is only parsed, because loading it would run its custom modules. */
export async function inputsOf(io: Io, playbook: string): Promise<readonly Input[]> {
  const isShipped = (await shippedNames(io)).includes(playbook);
  const inputs = isShipped
    ? await loadedInputs(io, playbook)
    : await writtenInputs(resolve(io.cwd, playbookPath(io, playbook)));
  return [...new Map(inputs.map(input => [input.name, input])).values()];
}

async function loadedInputs(io: Io, playbook: string): Promise<readonly Input[]> {
  return (await loadPlaybook(io, playbook)).value?.plays.flatMap(play => play.params) ?? [];
}

async function writtenInputs(path: string): Promise<readonly Input[]> {
  const text = await readFile(path, 'utf8').catch(() => '');
  const root = parseYaml({ name: path, text }, { hasWords: false }).value;
  const declared = (root?.kind === 'list' ? root.items : []).flatMap(play => entriesIn(childOf(play, 'params')));
  return declared
    .filter(({ key }) => /^\w+$/.test(key))
    .map(({ key, value }) => {
      const description = childOf(value, 'description');
      return {
        name: key,
        description: description?.kind === 'scalar' ? visibleLine(String(description.value)) : undefined,
      };
    });
}
