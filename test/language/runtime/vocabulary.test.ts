import { describe, expect, test } from 'vitest';
import { filters } from '../../../src/language/runtime/filters/all.ts';
import { functions } from '../../../src/language/runtime/functions.ts';
import { lookupFunctions } from '../../../src/language/runtime/lookups/lookup-functions.ts';
import { methods } from '../../../src/language/runtime/methods/all.ts';
import { tests } from '../../../src/language/runtime/tests/all.ts';
import { compileExpression } from '../../../src/language/templates/template.ts';
import { fits, typeOfValue } from '../../../src/language/types/types.ts';
import { findingsIn, locateIn, mustCompile, scopeOf, typesOf } from '../../support/expression.ts';
import { machineWith } from '../../support/machine.ts';

const tables = { filters, tests, methods, functions: [...functions, ...lookupFunctions] };

describe.each(Object.entries(tables))('%s', (_, specs) => {
  const examples = specs.flatMap(spec => spec.examples.map(example => ({ name: spec.name, ...example })));

  test.each(examples)('the example $expression has its documented value and type', ({ expression, value }) => {
    const template = mustCompile(compileExpression, expression);
    const rendered = template.render({ ...scopeOf({}), machine: machineWith() });
    expect([rendered, String(rendered)]).toEqual([value, String(value)]);
    const { type, diagnostics } = template.check(typesOf({}));
    expect(diagnostics.filter(d => d.severity === 'error')).toEqual([]);
    expect(fits(typeOfValue(value), type)).toBe(true);
  });

  test('each has a unique name, a summary, and an example that uses it', () => {
    const names = specs.flatMap(spec => [spec.name, ...(spec.aliases ?? [])]);
    expect(new Set(names).size).toBe(names.length);
    for (const spec of specs) {
      expect(spec.examples[0]?.expression).toContain(spec.name);
      expect(spec.summary).toMatch(/^[A-Z].*\.$/);
    }
  });
});

test('all promised filters and tests of Jinja and ansible-core exist', () => {
  const promised = `abs attr batch capitalize center count d default dictsort e escape filesizeformat first float forceescape format groupby indent int items join last length list lower map max min pprint random reject rejectattr replace reverse round safe select selectattr slice sort string striptags sum title tojson trim truncate unique upper urlencode wordcount wordwrap xmlattr
b64decode b64encode to_uuid to_json to_nice_json from_json to_yaml to_nice_yaml from_yaml from_yaml_all basename dirname expanduser expandvars path_join realpath relpath splitext win_basename win_dirname win_splitdrive commonpath normpath fileglob bool to_datetime strftime quote md5 sha1 checksum password_hash hash regex_replace regex_escape regex_search regex_findall ternary random shuffle mandatory comment type_debug combine extract flatten dict2items items2dict subelements split min max log pow root unique intersect difference symmetric_difference union product permutations combinations human_readable human_to_bytes rekey_on_member zip zip_longest urldecode urlencode urlsplit vault unvault
json_query ipaddr ipv4 ipv6 ipwrap ipsubnet ipmath network_in_usable network_in_network next_nth_usable nthhost cidr_merge hwaddr dict version_sort`;
  const names = filters.flatMap(spec => [spec.name, ...(spec.aliases ?? [])]);
  expect(promised.split(/\s/).filter(name => !names.includes(name))).toEqual([]);
  const promisedTests = `boolean callable defined divisibleby eq equalto escaped even false filter float ge greaterthan gt in integer iterable le lessthan lower lt mapping ne none number odd sameas sequence string test true undefined upper
failed failure succeeded success successful reachable unreachable changed change skipped skip finished started match search regex version_compare version any all truthy falsy vault_encrypted directory is_dir file is_file link is_link exists link_exists abs is_abs same_file is_same_file mount is_mount uri url urn subset issubset superset issuperset contains nan`;
  const testNames = tests.flatMap(spec => [spec.name, ...(spec.aliases ?? [])]);
  expect(promisedTests.split(/\s/).filter(name => !testNames.includes(name))).toEqual([]);
});

test('an Ansible filter that quorate lacks gets a hint', () => {
  for (const [text, hint] of [
    ["'x' | community.general.jc('ps')", 'ask the command itself for JSON'],
    ["'x' is ansible.utils.resolvable", '`getent hosts`'],
  ] as const) {
    const [found] = findingsIn(compileExpression(text, locateIn(text)));
    expect(found?.hint).toContain(hint);
  }
});
