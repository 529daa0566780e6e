// `include_tasks` with `play_on` runs its tasks as a play of their own.
import { expect, test } from 'vitest';
import { fail, handler, runTasks, say } from './written.ts';

const onTwo = (tasks: readonly object[], before: readonly object[] = [], play = {}, host: unknown = 'two') =>
  runTasks([...before, { include_tasks: { file: 'in.yml', play_on: host } }, say('after-{{ nested_play_end }}')], {
    play,
    files: {
      'in.yml': tasks,
      'roles/loud/tasks/main.yml': [say('change', { notify: 'second' })],
      'roles/loud/handlers/main.yml': [handler('first'), handler('second', { notify: 'first' })],
      'roles/loud/defaults/main.yml': { tone: 'default' },
    },
  });

test("the tasks see their own host, the playbook's variables, and the caller's results with the lowest precedence", async () => {
  const before = [{ set_fact: { mine: 'caller', both: 'caller', etcd_name: 'caller', my_etcd_name: 'caller' } }];
  const tasks = [
    { set_fact: { both: 'own' } },
    say('{{ inventory_hostname }}-{{ ansible_play_hosts_all | join }}-{{ ansible_play_batch | join }}-{{ shared }}'),
    say("{{ mine }}-{{ both }}-{{ etcd_name | default('hidden') }}-{{ my_etcd_name }}"),
  ];
  const { words } = await onTwo(tasks, before, { vars: { shared: 'play' } });
  expect(words).toBe('two:two-two-two-play two:caller-own-hidden-caller one:after-');
});

test('its handlers run at its end, also those that a later handler notifies', async () => {
  const { words } = await onTwo([{ import_role: { name: 'loud' } }, say('{{ tone }}')]);
  expect(words).toBe('two:change two:default two:second two:first one:after-');
});

test.each(['end_host', 'end_play'])('%s ends only that play, and the caller is told', async meta => {
  expect((await onTwo([{ meta }, say('never')])).words).toBe(`one:after-${meta}`);
});

test('a failure in it is a failure of the caller, and its handlers do not run', async () => {
  const { words, end } = await onTwo([{ import_role: { name: 'loud' } }, fail('broken')]);
  expect([words, end.outcome]).toEqual(['two:change two:broken', 'failed']);
});

test.each(['four', '{{ [1] }}'])('the host %s is not one of the inventory', async host => {
  expect((await onTwo([say('never')], [], {}, host)).end.error).toMatchObject({ code: 'no-hosts' });
});
