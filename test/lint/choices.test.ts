// A file whose caller chooses its tasks, with conditions such as `'stop' in steps`.
import { expect, test } from 'vitest';
import { modules } from '../../src/modules/index.ts';
import { lintTexts } from '../support/lint-world.ts';
import { validatorsOf } from '../support/playbook-world.ts';

const world = { modules: new Map(modules.map(module => [module.name, module])), validators: validatorsOf(modules) };

const STEPS = `
- etcdctl_member: { name: node003, state: absent }
  when: "'remove' in steps"
- etcd_snapshot:
  when: '"snapshot" in steps'
`;

const CODES = ['late-snapshot', 'parallel-change', 'type-mismatch'];

async function findingsFor(hosts: string, steps: string): Promise<readonly string[]> {
  const play = `
- hosts: ${hosts}
  tasks:
    - { command: cat /etc/steps, register: of_host }
    - { etcd_status: {}, register: of_cluster }
    - { include_tasks: steps.yml, vars: { steps: ${steps} } }
`;
  const findings = await lintTexts({ 'play.yml': play, 'steps.yml': STEPS }, world);
  return CODES.filter(code => findings.some(finding => finding.code === code));
}

test.each([
  ['headnode', '[remove, snapshot]', ['late-snapshot']],
  ['headnode', '[snapshot]', []],
  ['headnode', '[remove]', []],
  ['headnode', '[]', []],
  ['headnode', '[remove, snapshto]', ['type-mismatch']],
  ['etcd', '[remove]', ['parallel-change']],
  ['etcd', '[snapshot]', []],
  ['etcd', `"{{ ['remove', 'snapshot'] if of_cluster.voters > 3 else [] }}"`, ['late-snapshot', 'parallel-change']],
  ['etcd', `"{{ ['remove', 'snapshot'] if inventory_hostname == 'node001' else [] }}"`, ['late-snapshot']],
  ['etcd', '"{{ of_host.stdout_lines }}"', ['late-snapshot']],
])('a play on %s with the steps %s has the findings %j', async (hosts, steps, findings) => {
  expect(await findingsFor(hosts, steps)).toEqual(findings);
});
