// A resume restores variables and control flow. Each case is killed after every completed task, and then resumed.
import { expect, test } from 'vitest';
import { resumeAfterEachTask } from '../support/language.ts';

const cases = ['apply', 'delegate_facts', 'include_vars', 'notify', 'role-precedence', 'role-visibility', 'vars'];

test.each(cases)('the conformance playbook %s has the same outcome if it is killed and resumed', async name => {
  const { whole, resumed } = await resumeAfterEachTask(`test/conformance/${name}`);
  expect(resumed.length).toBeGreaterThan(3);
  for (const ends of resumed) expect(ends).toEqual(whole);
});
