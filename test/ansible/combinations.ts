// Playbooks that try every combination of a few choices, and print what they see as `<<CASE: WORDS>>`.
import { dirname } from 'node:path';

const report = (name: string, expression: string) => ({ debug: { msg: `<<${name}: {{ ${expression} }}>>` } });

const ENDINGS = {
  passes: { command: 'true' },
  'is skipped': { command: 'true', when: 'false' },
  'is partly skipped': { command: 'true', when: 'item | default(1) == 2' },
  fails: { command: 'test {{ item | default(1) }} = 2' },
  'fails by its condition': { command: 'true', failed_when: 'true' },
  'runs out of retries': { command: 'true', until: 'false', retries: 1, delay: 0 },
  'is a fail': { fail: { msg: 'no' } },
  'is a false assertion': { assert: { that: 'false' } },
  'uses an undefined name': { debug: { msg: '{{ hostvars[inventory_hostname].absent }}' } },
  'is a skipped include': { include_tasks: 'empty.yml', when: 'false' },
};

const LOOPS = {
  alone: {},
  'in a loop': { loop: [1, 2] },
  'in an empty loop': { loop: [] },
  'in a loop with an index': { loop: [1], loop_control: { index_var: 'position', extended: true } },
};

/** Prints the keys of a result and of its first item, and which of its flags are true. */
function reportResult(name: string, result: string) {
  const ofItem = `(${result}.results | default([]) + [{}]) | first | list | map('regex_replace', '^', 'item.') | list`;
  const flags = ['changed', 'failed', 'skipped'].map(flag => `'${flag}=' ~ (${result}.${flag} | default(false))`);
  return report(name, `(${result} | list + ${ofItem} + [${flags.join(', ')}]) | join(' ')`);
}

/** Tasks that end in each way, with and without a loop. They print their registered result and that of the rescue. */
export const tasksWithResults = Object.entries(ENDINGS).flatMap(([ending, task]) =>
  Object.entries(LOOPS).map(([looping, loop]) => ({
    block: [{ ...task, ...loop, register: 'outcome' }],
    rescue: [reportResult(`${ending} ${looping}, rescued`, 'ansible_failed_result')],
    always: [reportResult(`${ending} ${looping}`, 'outcome')],
  })),
);

const CREATORS: Record<string, (folder: string) => [string, object]> = {
  'copy-file': folder => ['copy', { src: 'keys/inner/key', dest: `${folder}/` }],
  'copy-folder': folder => ['copy', { src: 'keys', dest: `${folder}/` }],
  'copy-contents': folder => ['copy', { src: 'keys/', dest: folder }],
  'copy-remote-file': folder => [
    'copy',
    { src: '{{ playbook_dir }}/keys/inner/key', dest: `${folder}/`, remote_src: true },
  ],
  'copy-remote-folder': folder => ['copy', { src: '{{ playbook_dir }}/keys', dest: `${folder}/`, remote_src: true }],
  // Ansible creates only one level here.
  'copy-remote-contents': folder => [
    'copy',
    { src: '{{ playbook_dir }}/keys/', dest: dirname(folder), remote_src: true },
  ],
  template: folder => ['template', { src: 'keys/inner/key', dest: `${folder}/` }],
  file: folder => ['file', { path: folder, state: 'directory' }],
};

const PERMISSIONS = {
  mode: { mode: '0750' },
  'directory-mode': { directory_mode: '0700' },
  // Only root can change a folder's owner.
  owner: process.getuid?.() === 0 ? { owner: 'daemon', group: 'daemon' } : {},
};

/** Tasks that create folders below `{{ out }}`, in a folder that is named after the case. */
export const tasksThatCreateFolders = Object.entries(CREATORS).flatMap(([creator, create]) =>
  Object.entries(PERMISSIONS).flatMap(([name, permissions]) => {
    const [module, parameters] = create(`{{ out }}/${creator}.${name}/below`);
    return module !== 'copy' && 'directory_mode' in permissions
      ? []
      : [{ [module]: { ...parameters, ...permissions } }];
  }),
);
