// Keywords have the effect that they have under ansible-playbook. A sample runs unless QUORATE_SWEEPS=all.
import { expect, test } from 'vitest';
import { ansiblePlaybook, siteWithFakeSsh } from '../support/ansible-site.ts';
import { exhaustive } from '../support/sweeps.ts';
import { keywordCases } from './keyword-values.ts';
import { OVERLOOKED_TIMEOUT, outcomePlays } from './task-outcomes.ts';

const LOCAL = 'ansible_connection=local ansible_python_interpreter=/usr/bin/python3';

/** Runs the plays in a new folder, and collects the different reports that they print. */
async function runWith(program: 'ansible' | 'quorate', plays: readonly object[]) {
  const here = await siteWithFakeSsh({
    'site.yml': JSON.stringify(plays, null, 1),
    'hosts.ini': `one ${LOCAL}\ntwo ${LOCAL}\n`,
  });
  const words = ['site.yml', '-i', 'hosts.ini', '-e', `out=${here.folder}`];
  const { exitCode, said } = await (program === 'ansible'
    ? ansiblePlaybook(here, ...words)
    : here.quorate('run', ...words));
  return { exitCode, said, reports: [...new Set(said.match(/(?<=<<)[^<>{]+(?=>>)/g))] };
}

/** With `retries: 0`, Ansible does not evaluate `until`, and quorate fails if it is false, as the manual says. */
const WITHOUT_RETRIES = /until never without retries|^retries [`( ']*0\b/;

const BATCH = 24;
const starts = Array.from({ length: exhaustive ? Math.ceil(outcomePlays.length / BATCH) : 1 }, (_, i) => i * BATCH);

test.each(starts)('tasks end, retry and notify as in Ansible, from combination %i on', async start => {
  const plays = outcomePlays.slice(start, start + BATCH);
  const runs = await Promise.all([runWith('ansible', plays), runWith('quorate', plays)]);
  const [theirs, ours] = runs.map(({ reports }) =>
    reports.filter(report => !OVERLOOKED_TIMEOUT.test(report) && !WITHOUT_RETRIES.test(report)),
  );
  expect(runs.map(({ exitCode }) => exitCode)).toEqual([0, 0]);
  expect(theirs.join()).toContain('runs=1');
  expect(ours).toEqual(theirs);
});

/** The cases that quorate refuses before the run, as the manual says. */
const REFUSED =
  /^(connection |(collections|delegate_facts|index_var|extended\w*) `\(|(environment|register|index_var) 0|(\w*when|until|environment|register|\w+_var) ``)/;
/** Here Ansible passes by accident: it uses 0 as a name or an option, ignores its own error, or half obeys 'false'. */
const ACCIDENTS = /^((become_flags|loop_var) .*0|ignore_errors `\( '' |run_once .*false)/;

const byKeyword = [...Map.groupBy(keywordCases, ({ keyword }) => keyword)];

test.each(byKeyword.filter(([keyword]) => exhaustive || ['timeout', 'retries'].includes(keyword)))(
  '`%s` takes the values that Ansible takes',
  async (_, cases) => {
    const together = await runWith(
      'ansible',
      cases.map(({ play }) => play),
    );
    for (const { name, play } of cases.filter(({ name }) => !ACCIDENTS.test(name))) {
      // Some values abort Ansible's whole run.
      const { reports } = together.exitCode === 0 ? together : await runWith('ansible', [play]);
      const expected = reports.filter(report => report.startsWith(`${name}: changed=`));
      if (expected.length === 0) continue;
      const ours = await runWith('quorate', [play]);
      const ofQuorate = WITHOUT_RETRIES.test(name) ? [`${name}: rescued`] : expected;
      expect(ours.reports, ours.said).toEqual(REFUSED.test(name) ? [] : ofQuorate);
    }
  },
);
