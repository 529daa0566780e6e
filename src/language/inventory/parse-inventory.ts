import { hasErrors } from '../../core/diagnostic.ts';
import { whyUnreadable } from '../../core/limits/unreadable.ts';
import type { Source } from '../../core/source.ts';
import type { Validate } from '../../core/validate.ts';
import { carriageReturns, falseSpaceInIni, markdownFence } from '../hints/pasted-text.ts';
import { type Node, startOf } from '../syntax/document.ts';
import type { Findings } from '../syntax/findings.ts';
import { parseYaml } from '../syntax/yaml.ts';
import { isAnsibleList, readAnsibleList } from './ansible-list.ts';
import { checkAnsibleName } from './ansible-names.ts';
import { isAnsible, readAnsibleYaml } from './ansible-yaml.ts';
import { readIni } from './ini.ts';
import { readOwnYaml } from './own-yaml.ts';
import type { ParsedInventory } from './parsed-inventory.ts';
import { warnOfBooleanWords } from './vars-file.ts';

/**
 * Parses an inventory, detecting quorate's YAML, Ansible's YAML or INI. Never throws. Returns undefined for invalid
 * YAML.
 */
export function parseInventory(source: Source, validate: Validate, found: Findings): ParsedInventory | undefined {
  const fault = whyUnreadable(source);
  if (fault) {
    found.report(fault);
    return undefined;
  }
  const written = isIni(source) ? readPastedIni(source, found) : readYaml(source, validate, found);
  if (!written) return undefined;
  for (const { vars } of [...written.groups.values(), ...written.hosts.values()]) {
    for (const entry of vars.values()) checkAnsibleName(entry, found);
  }
  return written;
}

function readPastedIni(source: Source, found: Findings): ParsedInventory | undefined {
  const cause = carriageReturns(source) ?? markdownFence(source);
  if (cause) {
    found.report({ code: 'invalid-inventory', severity: 'error', ...cause });
    return undefined;
  }
  const space = falseSpaceInIni(source);
  if (space) found.report({ code: 'invalid-inventory', severity: 'warning', ...space });
  return readIni(source, found);
}

function readYaml(source: Source, validate: Validate, found: Findings): ParsedInventory | undefined {
  const { value: root, diagnostics } = parseYaml(source);
  found.report(...diagnostics);
  if (hasErrors(diagnostics)) return undefined;
  const groups: Node = root ?? { kind: 'map', span: startOf(source), entries: [] };
  if (groups.kind === 'map' && isAnsibleList(groups)) return readAnsibleList(source.name, groups, found);
  if (groups.kind !== 'map' || !isAnsible(groups)) return readOwnYaml(source.name, groups, validate, found);
  warnOfBooleanWords(groups, found);
  return readAnsibleYaml(source.name, groups, found);
}

/** Detects INI by file extension, or else by whether the first non-comment line looks unlike YAML. */
export function isIni({ name, text }: Source): boolean {
  if (/\.(?:ya?ml|json)$/.test(name)) return false;
  if (/\.(?:ini|cfg)$/.test(name)) return true;
  const first = text.split('\n').find(line => !/^\s*(?:[#;]|$)/.test(line)) ?? '';
  return first !== '' && !/^\s*(?:[%{"'&*!-]|[^\s=#[\]]+\s*:(?:\s|$))/.test(first);
}
