import { expect, test } from 'vitest';
import { changesSinceStart } from '../../src/project/run/changed-files.ts';

const io = { cwd: '/root', packageRoot: '/opt/quorate' };
const inventory = { origin: 'cmsh', hosts: new Map(), groups: new Map() };

/** Returns the changes of a run that had read `path` besides its playbook, and that does not read it any more. */
function changesWithout(path) {
  const files = { '/root/site.yml': '- a', [path]: '- b' };
  const variables = { sources: [{ source: 'inventory' }] };
  const about = {
    variables,
    cwd: '/root',
    options: {},
    inputs: {},
    files,
    inventory: { origin: 'cmsh', hosts: [], groups: {} },
  };
  const loaded = { plan: { plays: [] }, inventory, inputs: { values: {} }, files: new Map([['site.yml', '- a']]) };
  return changesSinceStart(io, { id: 'r1', about }, loaded).map(({ name }) => name);
}

test('a resume does not report platform steps that this version no longer reads as changed', () => {
  expect(changesWithout('playbooks/platforms/local/start-learner.yml')).toEqual([]);
});

test("a resume reports a user's file that is no longer read as changed", () => {
  expect(changesWithout('/root/playbooks/tasks.yml')).toEqual(['/root/playbooks/tasks.yml']);
});
