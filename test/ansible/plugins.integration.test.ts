// Filter, test and lookup plugins from a playbook's folder and from collections, run with this machine's ansible-core.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { env, execPath } from 'node:process';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startBridge } from '../../src/modules/ansible/find-python.ts';
import { builtProgram } from '../support/built-program.ts';

const files = {
  hosts: 'here ansible_connection=local\n',
  'filter_plugins/words.py': `
from jinja2 import pass_context
@pass_context
def with_host(context, text): return text + ' on ' + context.get('inventory_hostname')
def fail(text): raise ValueError('not today')
class FilterModule(object):
    def filters(self):
        return {'shout': lambda text, times=1: text.upper() + '!' * times, 'with_host': with_host, 'fail': fail}
`,
  'test_plugins/words.py': `
class TestModule(object):
    def tests(self): return {'loud': str.isupper}
`,
  'roles/web/lookup_plugins/greeting.py': `
from ansible.plugins.lookup import LookupBase
class LookupModule(LookupBase):
    def run(self, terms, variables=None, **options): return [options.get('word', 'hello') + ' ' + term for term in terms]
`,
  'lookup_plugins/settings.py': `
from ansible.plugins.lookup import LookupBase

class LookupModule(LookupBase):
    def run(self, terms, variables=None, **kwargs):
        return {'one': 1, 'two': 2}
`,
  'collections/ansible_collections/acme/tools/plugins/lookup/names.py': `
from ansible.plugins.lookup import LookupBase
class LookupModule(LookupBase):
    def run(self, terms, variables=None, **options): return [terms[0] + '1', terms[0] + '2']
`,
  'collections/ansible_collections/acme/tools/plugins/filter/twice.py': `
class FilterModule(object):
    def filters(self): return {'twice': lambda text: text + text}
`,
};
const script = fileURLToPath(new URL('../../ansible-bridge/bridge.py', import.meta.url));
const lacksAnsible = (await startBridge(env, script, [])) === undefined && process.env.CI !== 'true';
let folder = '';

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-plugins-'));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
});
afterAll(() => rm(folder, { recursive: true, force: true }));

/** Shows the values of expressions, a line each. */
async function show(expressions: readonly string[], variables = {}) {
  return await runTasks(expressions.map(text => `    - debug: { msg: "= {{ ${text} }}." }\n`).join(''), variables);
}

async function runTasks(tasks: string, variables = {}) {
  await writeFile(join(folder, 'site.yml'), `- hosts: all\n  gather_facts: false\n  tasks:\n${tasks}`);
  const { all } = await execa(execPath, [builtProgram, 'run', 'site.yml', '-i', 'hosts'], {
    cwd: folder,
    env: { QUORATE_STATE_DIR: join(folder, 'state'), ...variables },
    reject: false,
    stdin: 'ignore',
    all: true,
  });
  return { all, values: [...all.matchAll(/= (.*)\.$/gm)].map(([, value]) => value) };
}

test.skipIf(lacksAnsible)("Ansible's plugins can be used in expressions, also inside other filters", async () => {
  const expected = {
    "'a' | shout(times=2)": 'A!!',
    "['a', 'b'] | map('shout') | join": 'A!B!',
    "'etcd' | with_host": 'etcd on here',
    "'A' is loud": 'True',
    "lookup('greeting', 'ada', 'bob', word='hi')": 'hi ada,hi bob',
    "lookup('settings') ~ query('settings').two": 'one,two2',
    "'ab' | acme.tools.twice": 'abab',
    "([{'name': 'a', '2': 'b'}] | acme.tools.twice)[1]['2']": 'b',
    "'2' | shout(times=2) ~ ([18446744073709551615] | acme.tools.twice)[1]": '2!!18446744073709551615',
  };
  const { values, all } = await show(Object.keys(expected));
  expect(values, all).toEqual(Object.values(expected));
});

test.skipIf(lacksAnsible)('a lookup plugin can be used as a `with_` loop', async () => {
  const loops = ['with_greeting: [ada, bob]', 'with_acme.tools.names: x'];
  const tasks = loops.map(loop => `    - debug: { msg: "= {{ item }}." }\n      ${loop}\n`);
  const { values, all } = await runTasks(tasks.join(''));
  expect(values, all).toEqual(['hello ada', 'hello bob', 'x1', 'x2']);
  expect((await runTasks(`    - debug:\n      with_itmes: [a]\n`)).all).toContain('there is no lookup `itmes`');
});

test.skipIf(lacksAnsible)('a plugin that fails says why, and where it is used', async () => {
  const { all } = await show(["'a' | fail"]);
  expect(all).toContain("Ansible's filter `fail` failed: not today");
  expect(all).toContain('site.yml:4:');
});

test('without ansible-core, a run says before it begins what a plugin needs', async () => {
  const { all } = await show(["'a' | shout", "'a' | shuot"], { QUORATE_ANSIBLE_PYTHON: '/bin/false' });
  expect(all).toMatch(/no filter `shout`.*\n.*\n.*\n.*\n {2}hint: it is a plugin of Ansible, which needs ansible-core/);
  expect(all).toContain('no filter `shuot`');
  expect(all).toContain('2 errors');
});
