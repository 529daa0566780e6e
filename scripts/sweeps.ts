/**
 * The test files that try one rule on very many inputs: kills, pairs of faults, every playbook of every release,
 * generated playbooks and the comparisons with Ansible. CI runs them after `npm test`.
 */
export const sweeps = {
  unit: [
    'test/compatibility/playbooks.test.ts',
    'test/diagnosis/pairs.test.ts',
    'test/identity/last-copy.test.ts',
    'test/identity/property.test.ts',
    'test/language/schema-and-lint.test.ts',
    'test/linear-time.test.ts',
    'test/playbook-tests/every-module.test.ts',
    'test/playbooks/member-names.test.ts',
    'test/playbooks/platforms.test.ts',
    'test/playbooks/proof/property.test.ts',
    'test/playbooks/restore-outage.test.ts',
    'test/playbooks/resume.test.ts',
    'test/runner/never-worse.test.ts',
    'test/runner/resume/resume.test.ts',
    'test/runner/simulation/simulate.test.ts',
  ],
  integration: [
    'test/ansible/differential.integration.test.ts',
    'test/ansible/playbooks.integration.test.ts',
    'test/campaigns/lint/lint.integration.test.ts',
    'test/cli/commands/resume.integration.test.ts',
    'test/cli/lint/lint-limits.integration.test.ts',
    'test/compatibility/site.integration.test.ts',
    'test/conformance/language.integration.test.ts',
    'test/language/like-ansible.integration.test.ts',
    'test/language/runtime/jinja/jinja.integration.test.ts',
    'test/language/schemas.integration.test.ts',
  ],
} as const;
