// Plays that combine each outcome of a task with the keywords that judge it. They print what they see as `<<CASE: …>>`.
import { Dice } from './dice.ts';

/** Counts its runs in a file. The second item of a loop always succeeds. `raw` spares Ansible the start of Python. */
const counted = (command: string) => ({
  raw: `printf x >> {{ runs }}; test {{ item | default(1) }} = 2 || ${command}`,
});

const CHOICES = [
  {
    ok: { assert: { that: 'true' } },
    changed: counted('true'),
    failed: counted('false'),
    'failed without a change': { assert: { that: 'item | default(1) == 2' } },
    'failed once': counted('grep -q xx {{ runs }}'),
    'timed out': { ...counted('exec sleep 4'), timeout: 2 },
    skipped: { ...counted('true'), when: 'item | default(1) == 2' },
  },
  {
    once: {},
    'until it succeeds': { until: 'outcome is not failed', retries: 2, delay: 0 },
    'until it changes': { until: 'outcome is changed', retries: 1, delay: 0 },
    'until the second attempt': { until: 'outcome.attempts == 2', delay: 0 },
    'until never': { until: '1 == 2', retries: 1, delay: 0 },
    'until never without retries': { until: '1 == 2', retries: 0 },
  },
  { rescued: {}, ignored: { ignore_errors: true } },
  {
    'fails by itself': {},
    'never fails': { failed_when: false },
    'always fails': { failed_when: true },
    'fails if changed': { failed_when: 'outcome is changed' },
  },
  { 'changes by itself': {}, 'never changes': { changed_when: false }, 'always changes': { changed_when: true } },
  { alone: {}, 'in a loop': { loop: [1, 2] } },
];

const combinations = CHOICES.reduce(
  (earlier, choices) =>
    earlier.flatMap(({ names, task }) =>
      Object.entries(choices).map(([name, keywords]) => ({ names: [...names, name], task: { ...task, ...keywords } })),
    ),
  [{ names: [] as string[], task: {} }],
);

const SEEN = [
  ...['changed', 'failed', 'skipped'].map(flag => `${flag}={{ outcome is ${flag} }}`),
  'attempts={{ (outcome.results | default([outcome]))[0].attempts | default(0) }}',
  "runs={{ lookup('file', runs) | length if runs is exists else 0 }}",
].join(' ');

/** Ansible overlooks the timeout of one item if `failed_when` passes another. The manual lists this difference. */
export const OVERLOOKED_TIMEOUT = /^timed out, .*(never fails|fails if changed, never changes).*in a loop/;

/** All combinations in a mixed order, so that the first few are a sample. `out` is a folder for their files. */
export const outcomePlays = new Dice(1).shuffled(combinations).map(({ names, task }, index) => {
  const report = (text: string) => ({ debug: { msg: `<<${names.join(', ')}: ${text}>>` } });
  return {
    hosts: 'one',
    gather_facts: false,
    vars: { runs: `{{ out }}/${index}` },
    tasks: [{ block: [{ ...task, register: 'outcome', notify: 'Handle' }], rescue: [report('rescued')] }, report(SEEN)],
    handlers: [{ name: 'Handle', ...report('notified') }],
  };
});
