import { type Entry, entry, isEmpty, type MapNode, type ScalarNode, scalarAt } from './document.ts';
import type { Findings } from './findings.ts';
import { parsePairs } from './free-form.ts';

const LOCAL = 'local_action';

/**
 * Rewrites Ansible's older task forms into the usual one. These are `action: copy src=a dest=b`, `action: { module:
 * copy, … }`, and `local_action`, which runs the task on the local machine.
 */
export function withModuleKey(findings: Findings, map: MapNode): MapNode {
  const given = entry(map, 'action') ?? entry(map, LOCAL);
  if (!given) return map;
  const call = given.value.kind === 'map' ? callInMap(given.value) : [callInText(given) ?? []].flat();
  if (call.length === 0) {
    findings.invalid(given.value, `\`${given.key}\``, 'the name of a module, written out, and its parameters');
    return { ...map, entries: map.entries.filter(one => one !== given) };
  }
  const here = scalarAt(given.keySpan, 'localhost');
  const delegation = given.key === LOCAL ? [{ key: 'delegate_to', keySpan: given.keySpan, value: here }] : [];
  return { ...map, entries: [...map.entries.flatMap(one => (one === given ? call : [one])), ...delegation] };
}

function callInMap(map: MapNode): readonly Entry[] {
  const module = entry(map, 'module');
  const call = module && callInText(module);
  if (!call) return [];
  const parameters = { ...map, entries: map.entries.filter(one => one !== module) };
  // Parameters can also follow the name, as in `module: command uptime`.
  const hasOwn = !isEmpty(call.value);
  return hasOwn ? [call, { key: 'args', keySpan: call.keySpan, value: parameters }] : [{ ...call, value: parameters }];
}

function callInText({ value: node }: Entry): Entry | undefined {
  if (node.kind !== 'scalar' || typeof node.value !== 'string') return undefined;
  const [all = '', written = ''] = /^\s*(\{\{.*?\}\}|[^\s:]+):?\s*/.exec(node.value) ?? [];
  const name = nameOf(written);
  if (name === undefined) return undefined;
  const from = all.length;
  const keySpan = node.locate(node.value.indexOf(written), node.value.indexOf(written) + written.length);
  if (from === node.value.length) return { key: name, keySpan, value: { ...node, value: null } };
  const locate: ScalarNode['locate'] = (start, end) => node.locate(from + start, from + end);
  const value = { ...node, value: node.value.slice(from), span: node.locate(from, node.value.length), locate };
  return { key: name, keySpan, value };
}

/**
 * Matches an expression for Ansible's `pkg_mgr` fact. As a module name, it is replaced by `package`, which detects the
 * package manager itself.
 */
const PACKAGE_MANAGER = /^\{\{\s*(?:ansible_pkg_mgr|ansible_facts(?:\.pkg_mgr|\[(['"])pkg_mgr\1\]))\s*\}\}$/;

function nameOf(written: unknown): string | undefined {
  if (typeof written !== 'string') return undefined;
  if (PACKAGE_MANAGER.test(written.trim())) return 'package';
  return /^(?:\w+(?:\.\w+)*|\{\{.*\}\})$/.test(written.trim()) ? written.trim() : undefined;
}

/** Converts short-form parameters such as `name=web tasks_from=install` to a map. */
export function withParametersAsMap({ key, keySpan, value }: Entry): Entry {
  const pairs = value.kind === 'scalar' ? parsePairs(value) : undefined;
  return { key, keySpan, value: pairs ? { kind: 'map', span: value.span, entries: pairs } : value };
}
