import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runLocalPlay } from '../support/local-playbook.ts';

/** Only an unfinished run keeps its facts. */
const STOP = { fail: { msg: 'the list is whole' } };

async function buildList(length: number, keywords = {}, that = 'true') {
  const grow = {
    set_fact: { nodes: "{{ nodes | default([]) + [{'number': item}] }}" },
    loop: `{{ range(${length}) | list }}`,
  };
  const check = { assert: { that: [`nodes | map(attribute='number') | list == range(${length}) | list`, that] } };
  const { here, said } = await runLocalPlay({ tasks: [{ ...grow, ...keywords }, check, STOP] });
  expect(said).toContain(STOP.fail.msg);
  const [path] = globSync(`${here.folder}/state/runs/*/journal.jsonl`);
  return {
    here,
    path,
    journal: readFileSync(path, 'utf8'),
    values: readFileSync(path.replace(/journal(?=\.jsonl$)/, 'values')),
  };
}

const firstLines = (text: string, count: number) => `${text.split('\n').slice(0, count).join('\n')}\n`;

test('the journal grows only linearly while a `set_fact` loop builds a list', async () => {
  const [short, long] = [await buildList(120), await buildList(240)];
  expect((long.journal.length + long.values.length) / (short.journal.length + short.values.length)).toBeLessThan(2);
});

test('a run that is killed twice in a `set_fact` loop resumes with the whole list and its registered results', async () => {
  const { here, path, values } = await buildList(
    120,
    { register: 'built' },
    'built.results[59].ansible_facts.nodes | length == 60',
  );
  expect(String(values)).toContain('"patches"');
  for (const lines of [70, 160]) {
    const left = firstLines(readFileSync(path, 'utf8'), lines);
    expect(left.trim().split('\n').at(-1)).toContain('"valuesAt"');
    writeFileSync(path, `${left}{"type":"end`);
    expect((await here.quorate('resume', 'last', '-y')).said).toContain(STOP.fail.msg);
  }
});

test('with --json, the result of the whole loop has the facts of every item', async () => {
  const { here, path, journal } = await buildList(60, { register: 'built' });
  writeFileSync(path, firstLines(journal, 5));
  const { stdout } = await here.quorate('resume', 'last', '-y', '--json');
  const loop = stdout
    .split('\n')
    .map(line => JSON.parse(line))
    .find(event => event.result?.results);
  expect(loop.result.results[59].ansible_facts.nodes).toHaveLength(60);
});

const includeRound = (round: string) =>
  runLocalPlay({ tasks: [{ include_tasks: 'round.yml' }] }, { 'round.yml': round });

test('a file that includes itself to retry can run commands in a late round', async () => {
  const { exitCode, said } = await includeRound(`
- block:
    - set_fact: { round: "{{ round | default(0) + 1 }}" }
    - assert: { that: round >= 60 }
    - shell: echo done > last-round
  rescue:
    - { include_tasks: round.yml, when: round < 60 }
`);
  expect(exitCode, said).toBe(0);
  expect(said).toMatch(/changed.*shell/);
});

test('a file that includes itself without end is refused with the limit', async () => {
  const { exitCode, said } = await includeRound('- { include_tasks: round.yml, when: absent is undefined }\n');
  expect(said.slice(-2000)).toContain('the limit is 1000 levels');
  expect(exitCode).not.toBe(0);
});
