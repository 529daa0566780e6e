// Plays that give each keyword 0, `omit`, an empty string, and numbers and booleans as text. They print what they see
// as `<<CASE: …>>`.
import { loopControlKeywords, playKeywords, taskKeywords } from '../../src/language/syntax/keywords.ts';

const OFF = [0, '{{ 0 }}', '{{ absent | default(omit) }}', '', "{{ '' }}"];
const NUMBERS = ['0', "{{ '0' }}", "{{ '9' }}"];
const BOOLEANS = ['false', "{{ 'false' }}", "{{ 'yes' }}"];

function valuesFor(shape: string) {
  if (shape.includes('boolean') || shape === 'conditions') return [...OFF, ...BOOLEANS];
  return ['count', 'seconds', 'percentage', 'serial'].includes(shape) ? [...OFF, ...NUMBERS] : OFF;
}

/** Ansible does not have these keywords. */
const OWN = [
  'params',
  'common_params',
  'expect_hosts',
  'lowers_fault_tolerance',
  'forks',
  'backoff',
  'allow',
  'parallel',
];
/** These keywords hold the parts of a play rather than settings. */
const LEFT_OUT = ['hosts', 'pre_tasks', 'roles', 'tasks', 'post_tasks', 'handlers', 'vars_prompt'];

/** The tasks on which a keyword has a visible effect, if a command that succeeds would not show it. */
const TASKS: Readonly<Record<string, object>> = {
  ignore_errors: { raw: 'false' },
  retries: { raw: 'true', until: 'outcome.attempts == 2', delay: 0 },
  delay: { raw: 'true', until: 'outcome.attempts == 1' },
  until: { raw: 'true', retries: 1, delay: 0 },
  timeout: { raw: 'sleep 0.1' },
  async: { command: 'sleep 0.1', poll: 1 },
  check_mode: { file: { path: '{{ playbook_dir }}', state: 'directory' } },
  become_user: { raw: 'true', become: true },
  become_flags: { raw: 'true', become: true },
};

const SEEN = [
  ...['changed', 'failed', 'skipped'].map(flag => `${flag}={{ outcome.${flag} | default(false) | bool }}`),
  'batch={{ ansible_play_batch | length }}',
].join(' ');

function casesOf(
  keywords: Readonly<Record<string, { readonly shape: string }>>,
  place: (setting: object) => { readonly play?: object; readonly task?: object },
) {
  const compared = Object.entries(keywords).filter(([keyword]) => ![...OWN, ...LEFT_OUT].includes(keyword));
  return compared.flatMap(([keyword, { shape }]) =>
    valuesFor(shape).map(value => {
      const name = `${keyword} ${JSON.stringify(value).replaceAll('"', '`').replace('{{', '(').replace('}}', ')')}`;
      const report = (text: string) => ({ debug: { msg: `<<${name}: ${text}>>` } });
      const { play, task } = place({ [keyword]: value });
      const block = [{ ...(TASKS[keyword] ?? { raw: 'true' }), register: 'outcome', ...task }, report(SEEN)];
      const tasks = [{ block, rescue: [report('rescued')] }];
      return { name, keyword, play: { hosts: 'all', gather_facts: false, ...play, tasks } };
    }),
  );
}

const onlyOfPlays = Object.fromEntries(Object.entries(playKeywords).filter(([name]) => !(name in taskKeywords)));

export const keywordCases = [
  ...casesOf(taskKeywords, task => ({ task })),
  ...casesOf(loopControlKeywords, loop_control => ({ task: { loop: [1], loop_control } })),
  ...casesOf(onlyOfPlays, play => ({ play })),
];
