import { type Semantics, semanticsNames } from '../core/ansible/semantics.ts';
import type { Diagnostic, Outcome } from '../core/diagnostic.ts';
import type { Io } from '../io/io.ts';
import { displayPath } from '../io/playbook-paths.ts';
import { readText } from '../io/text-file.ts';
import { whyDistrusted } from '../io/trust.ts';
import { entry } from '../language/syntax/document.ts';
import { parseYaml } from '../language/syntax/yaml.ts';
import { nearestConfig } from './config-file.ts';

/** Reads `QUORATE_SEMANTICS`, or else `semantics` of the nearest quorate.yml. The value is absent if neither is set. */
export async function chosenSemantics(io: Io): Promise<Outcome<Semantics>> {
  const { QUORATE_SEMANTICS: given } = io.env;
  if (given) return semanticsNamed(given, 'QUORATE_SEMANTICS');
  const path = await nearestConfig(io);
  const text = path === undefined ? '' : (readText(io)(path) ?? '');
  if (path === undefined || !text.includes('semantics')) return { diagnostics: [] };
  const name = displayPath(io, path);
  const distrusted = whyDistrusted(path);
  if (distrusted !== undefined) {
    const message = `${name} is not used, because ${distrusted}`;
    const hint = 'choose with QUORATE_SEMANTICS=ansible or QUORATE_SEMANTICS=quorate';
    return { diagnostics: [{ code: 'untrusted-file', severity: 'warning', message, hint }] };
  }
  const { value: root, diagnostics } = parseYaml({ name, text }, { hasWords: false });
  const node = root?.kind === 'map' ? entry(root, 'semantics')?.value : undefined;
  if (!node) return { diagnostics };
  return semanticsNamed(node.kind === 'scalar' ? String(node.value) : '', '`semantics`', { span: node.span });
}

function semanticsNamed(text: string, what: string, place: Pick<Diagnostic, 'span'> = {}): Outcome<Semantics> {
  const value = semanticsNames.find(name => name === text);
  if (value) return { value, diagnostics: [] };
  const message = `${what} must be ${semanticsNames.join(' or ')}`;
  return { diagnostics: [{ code: 'invalid-setting', severity: 'error', message, ...place }] };
}
