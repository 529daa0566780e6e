import { expect, test } from 'vitest';
import type { Json } from '../../../src/core/value.ts';
import { args, debugModule, eventsOf, expr, observeModule, runSteps, task } from '../../support/world.ts';

const returning = (facts: Readonly<Record<string, Json>>) =>
  observeModule(async () => ({ ansible_facts: facts }), { setsFacts: 'as-named' });

/** Returns the values of the variables after a module has returned these facts. */
async function after(facts: Readonly<Record<string, Json>>, names: readonly string[]): Promise<unknown> {
  const shown = expr(scope => JSON.stringify(names.map(name => scope.get(name) ?? null)));
  const { events } = await runSteps([task(returning(facts)), task(debugModule, { args: args({ msg: shown }) })]);
  return JSON.parse(eventsOf(events, 'ended').at(-1)?.text ?? 'null');
}

test('facts that a module returns become variables, and appear in ansible_facts without their prefix', async () => {
  const facts = { rack: 7, ansible_kernel: '6.1', ansible_ssh_host_key_rsa_public: 'AAAA', ansible_local: { a: 1 } };
  expect(await after(facts, ['rack', 'ansible_kernel', 'ansible_ssh_host_key_rsa_public', 'ansible_facts'])).toEqual([
    7,
    '6.1',
    'AAAA',
    { rack: 7, kernel: '6.1', ssh_host_key_rsa_public: 'AAAA', local: { a: 1 }, ansible_local: { a: 1 } },
  ]);
});

test.each([
  ...['ansible_connection', 'ansible_host', 'ansible_port', 'ansible_user', 'ansible_become', 'ansible_become_flags'],
  ...['ansible_ssh_common_args', 'ansible_ssh_executable', 'ansible_python_interpreter', 'ansible_shell_executable'],
  ...['discovered_interpreter_python', 'ansible_private_key_file', '_ansible_facts_gathered', 'inventory_hostname'],
])('a host cannot set the variable %s by returning it as a fact', async name => {
  const [value, facts] = (await after({ [name]: 'evil', good: 1 }, [name, 'ansible_facts'])) as [Json, Json];
  expect(value).not.toBe('evil');
  expect(facts).toEqual({ good: 1 });
});

test('a returned fact named ansible_facts does not replace the other facts', async () => {
  expect(await after({ good: 1, ansible_facts: { other: 2 } }, ['ansible_facts', 'other'])).toEqual([
    { good: 1 },
    null,
  ]);
});
