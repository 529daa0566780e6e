// A playbook does the same with a dry run, a resume and `no_log` as without them. The plain run is the oracle.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import * as keywords from '../../../src/language/syntax/keywords.ts';
import { modules } from '../../../src/modules/index.ts';
import { sweepSize } from '../../support/sweeps.ts';
import { compareVariants } from './differences.ts';
import { Project, playbooks } from './drawn-playbooks.ts';
import type { Judged } from './stopped-runs.ts';

const NOT_DRAWN = {
  'is settled before the run': `tags collections module_defaults args vars_files params common_params vars_prompt
    expect_hosts import_playbook dependencies argument_specs galaxy_info tasks_from handlers_from vars_from defaults_from
    rolespec_validate private default unsafe encrypt salt salt_size`,
  'only computes a text for a shipped playbook': 'rclone_remote',
  'only decides which variables an item gets': 'loop_var extended_allitems',
  'concerns logins, which these hosts do not have':
    'become become_user become_method become_flags remote_user port connection ignore_unreachable',
  'concerns facts, which these hosts do not have': 'gather_subset gather_timeout fact_path',
  'needs a cluster': 'allow lowers_fault_tolerance include_procedure inputs',
  'makes the plain run depend on timing': 'timeout async poll async_status parallel',
};

test('the playbook generator covers each keyword and control module, or lists a reason for omitting it', async () => {
  const tables = Object.entries(keywords).filter(([name]) => name.endsWith('Keywords'));
  const words = new Set([
    ...tables.flatMap(([, table]) => Object.keys(table)),
    ...keywords.metaActions,
    ...modules.filter(({ kind }) => kind === 'control').map(({ name }) => name),
  ]);
  const drawn = JSON.stringify(
    (await fc.sample(playbooks, 1000)).map(one => new Project(one, { dryRun: false, noLog: true }).files),
  );
  const listed = Object.values(NOT_DRAWN).flatMap(list => list.split(/\s+/));
  expect([...words].filter(word => !drawn.includes(`"${word}"`)).toSorted()).toEqual(listed.toSorted());
});

test('a random playbook behaves the same with a dry run, a resume or no_log as in a plain run', {
  timeout: 3_600_000,
}, async () => {
  const totals = { resumes: 0, stops: 0 };
  const stoppedRuns: Judged[] = [];
  const holds = fc.property(playbooks, fc.noBias(fc.nat(9999)), async (playbook, pick) => {
    const { differences, resumes, judged } = await compareVariants(playbook, pick);
    expect(JSON.stringify([...differences])).toBe('[]');
    stoppedRuns.push(...judged);
    totals.resumes += resumes.size;
    totals.stops += [...resumes.values()].filter(end => end === 'stops').length;
  });
  await fc.assert(holds, { numRuns: sweepSize({ ci: 80, wide: 500, exhaustive: 2000 }) });
  // A resume that always stopped would never differ.
  expect(totals.stops).toBeLessThan(totals.resumes / 10);
  // Nor would one that is exempt from the exact comparison of its work.
  const shareOf = (...kinds: Judged[]): number =>
    stoppedRuns.filter(kind => kinds.includes(kind)).length / stoppedRuns.length;
  expect(shareOf('nothing')).toBeLessThan(0.03);
  expect(shareOf('nothing', 'stops', 'order only')).toBeLessThan(0.2);
  expect(shareOf('same work')).toBeGreaterThan(0.6);
});
