import { describe, expect, test } from 'vitest';
import { runLocalPlay } from '../support/local-playbook.ts';

const OMITTED = '{{ absent | default(omit) }}';
const holds = (that: string) => ({ assert: { that } });

async function expectSuccess(...given: Parameters<typeof runLocalPlay>) {
  const { exitCode, said } = await runLocalPlay(...given);
  expect(exitCode, said).toBe(0);
  return said;
}

describe('failures', () => {
  const handlers = [{ name: 'Restart', debug: { msg: "{{ 'hand' ~ 'led' }}" } }];
  const run = (...tasks: object[]) => expectSuccess({ tasks, handlers });
  const ignored = { ignore_errors: true, register: 'outcome' };
  const slow = { command: 'sleep 20', timeout: 0.05, ...ignored };

  test('a task that fails notifies no handler, whether it is ignored or rescued', async () => {
    const failing = { command: 'false', notify: 'Restart' };
    const rescued = { block: [failing], rescue: [holds('true')] };
    expect(await run({ ...failing, ...ignored }, { ...failing, ...ignored, loop: [1] }, rescued)).not.toContain(
      'handled',
    );
  });

  test('a partly failed loop notifies no handler', async () => {
    const said = await run({ command: 'test {{ item }} = 1', loop: [1, 2], notify: 'Restart', ...ignored });
    expect(said).not.toContain('handled');
  });

  test('`failed_when` does not accept a timeout', () => run({ ...slow, failed_when: false }, holds('outcome.failed')));

  test('a task that times out is not retried', () =>
    run({ ...slow, retries: 1, delay: 0 }, holds('outcome.attempts is undefined')));

  test('a false `until` fails the task even with `retries: 0`', () =>
    run({ command: 'true', until: false, retries: 0, ...ignored }, holds('outcome.failed')));
});

test.each([
  { timeout: '{{ limit | default(0) }}' },
  { async: '{{ 0 }}', poll: 0 },
  { delegate_to: OMITTED },
  { delegate_to: "{{ '' }}" },
  { retries: OMITTED },
  { notify: OMITTED },
  { environment: "{{ proxy | default('') }}" },
  { failed_when: "{{ 'false' }}" },
  { check_mode: OMITTED },
  { become: "{{ 'true' if use_sudo | default(false) else 'false' }}" },
])('the keyword setting %j has no effect', async keywords => {
  await expectSuccess({ tasks: [{ command: 'sleep 0.05', register: 'slept', ...keywords }, holds('slept.rc == 0')] });
});

test('`omit` gives the value of the enclosing block', async () => {
  await expectSuccess({
    tasks: [{ block: [{ command: 'false', ignore_errors: OMITTED }], ignore_errors: "{{ 'yes' }}" }],
  });
});

test('an empty input in `delegate_to` fails, and the suggested `default(omit, true)` fixes that', async () => {
  const playWith = (delegate_to: string) => ({
    params: { node: { type: 'string', default: '' } },
    tasks: [{ command: 'true', delegate_to }],
  });
  const { exitCode, said } = await runLocalPlay(playWith('{{ node }}'));
  expect(exitCode).not.toBe(0);
  expect(said).toContain('| default(omit, true)');
  await expectSuccess(playWith('{{ node | default(omit, true) }}'));
});

test.each([0, "{{ batch | default('0') }}", OMITTED])('`serial: %s` takes all hosts at once', async serial => {
  await expectSuccess({ hosts: 'all', serial, tasks: [holds('ansible_play_batch | length == 2')] });
});

test('an empty -e sets nothing', async () => {
  await expectSuccess({ tasks: [holds("a == '1'")] }, {}, '-e', 'a=1', '-e', '');
});

test('`inventory_dir` is that of the first inventory that names the host', async () => {
  const tasks = [
    holds("inventory_dir == playbook_dir ~ ('/more' if inventory_hostname == 'three' else '')"),
    holds('ansible_inventory_sources | length == 2'),
  ];
  await expectSuccess(
    { hosts: 'all', tasks },
    { 'more/hosts': 'two\nthree ansible_connection=local\n' },
    '-i',
    'more/hosts',
  );
});

test('`fact_path` of a task or a play names the folder of local facts', async () => {
  const [files, fact_path] = [{ 'my facts/site.fact': '{"rack": "b"}' }, '{{ playbook_dir }}/my facts'];
  const check = holds("ansible_local.site.rack == 'b'");
  await expectSuccess({ tasks: [{ setup: { fact_path } }, check] }, files);
  await expectSuccess({ gather_facts: true, fact_path, tasks: [check] }, files);
});

test.each([
  [{ retry: 3 }, 'did you mean `retries`?'],
  [{ until: 'answer.rc == 0' }, 'give it this name with `register`'],
])('run and lint both give a hint that explains the mistake in %j', async (keywords, hint) => {
  const { here, said } = await runLocalPlay({ tasks: [{ command: 'true', ...keywords }] });
  expect(said).toContain(hint);
  expect((await here.quorate('lint', 'site.yml')).said).toContain(hint);
});
