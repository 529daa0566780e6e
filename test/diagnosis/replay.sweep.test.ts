// Invariants of the report for every recording. `npm run record` makes the recordings, and first-steps.txt lists their
// results.
import { describe, expect, test } from 'vitest';
import { renderStatus } from '../../src/cli/status/status-report.ts';
import { diagnose, evidenceOf } from '../../src/diagnosis/diagnose.ts';
import { applyRules } from '../../src/diagnosis/rules/apply.ts';
import { RULES } from '../../src/diagnosis/rules/table.ts';
import { fixedTest, isWideSweep } from '../support/sweeps.ts';
import { flawsOfPlans } from './plan-rules.ts';
import { recordingNames, recordingText, replayed, reportOfText } from './recordings.ts';

const names = recordingNames();

fixedTest('each recording has the findings and the first step that are on file', async () => {
  const results = names.map(name => {
    const { causes, plan } = replayed(name).report;
    const [step] = plan;
    const lines = [name, `  found: ${causes.map(({ kind }) => kind).join(', ') || 'nothing'}`];
    if (step) lines.push(`  first: ${step.action}${step.command ? `\n         ${step.command}` : ''}`);
    return lines.join('\n');
  });
  await expect(`${results.join('\n')}\n`).toMatchFileSnapshot('first-steps.txt');
});

/** These scenes have two faults. */
const SEVERAL_CAUSES = /-and-a-|-beside-a-|with-a-full-disk$/;

const UNBREAKABLE = /^type next: |^ *(\S+$|(quorate|ssh|cmsh|kubectl|find) )/;
const COMMAND_IN_HINT = /(ssh \w+|cmsh -c) '[^']*'|ssh node\d+ \w+|quorate run [\w-]+( (-e|--allow) \S+)*/g;

describe.each(names)('%s', name => {
  const { report, recording } = replayed(name);
  const lines = renderStatus(report).trimEnd().split('\n');

  fixedTest('the screen is short, and ends with one command or one sentence', () => {
    const height = lines.reduce((sum, line) => sum + Math.ceil(line.length / 120), 0);
    if (!SEVERAL_CAUSES.test(name)) expect(height, lines.join('\n')).toBeLessThanOrEqual(24);
    expect(lines.at(-1)).toMatch(/^(nothing to do|type next: .+|do next: ((?!\. [A-Z]).)+)$/);
    expect(lines.filter((line, at) => line.startsWith('  → ') && lines[at - 2] === line)).toEqual([]);
    for (const { hint = '' } of report.causes) expect(hint.split('Possible cause:').length).toBeLessThanOrEqual(2);
  });

  fixedTest('at 80 columns, only commands and single words are left for the terminal to break', () => {
    for (const details of [false, true]) {
      const [whole, wrapped] = [Infinity, 80].map(columns => renderStatus(report, undefined, details, columns));
      const tooWide = wrapped.split('\n').filter(line => [...line].length > 80);
      expect(tooWide.filter(line => !UNBREAKABLE.test(line))).toEqual([]);
      const planned = [...report.plan, ...(report.fallback?.plan ?? [])].flatMap(({ command }) => command ?? []);
      const commands = [...planned.filter(command => whole.includes(command)), ...(whole.match(COMMAND_IN_HINT) ?? [])];
      for (const command of commands) expect(wrapped).toContain(command);
    }
  });

  fixedTest('a single fault has a first step', () => {
    if (!SEVERAL_CAUSES.test(name)) expect(report.plan[0]?.hint ?? '').not.toContain('No playbook can fix this');
  });

  fixedTest('the first line does not contradict a finding', () => {
    const has = (...kinds) => report.causes.some(({ kind }) => kinds.includes(kind));
    if (has('alarm-raised', 'majority-lost', 'no-leader', 'addresses-changed'))
      expect(report.impact.service).not.toBe('read-write');
    const healthy = report.members.filter(({ health }) => health === 'healthy').length;
    if (has('node-off', 'data-corrupt', 'etcd-stopped')) expect(healthy).toBeLessThan(report.members.length || 1);
    expect(lines.includes('nothing to do')).toBe(report.causes.length === 0);
  });

  fixedTest('the plans obey their rules', () => expect(flawsOfPlans(report)).toEqual([]));

  fixedTest('every rule reports only the kinds that it declares', () => {
    const evidence = evidenceOf(recording.situation, recording.site, recording.atMs);
    const voters = evidence.cluster.members.filter(({ role }) => role === 'voter');
    const { kept, explained } = applyRules(RULES, voters, evidence);
    const undeclared = [...kept, ...explained].filter(({ rule, finding }) => !(finding.kind in rule.finds));
    expect(undeclared.map(({ rule }) => rule.id).filter(id => id !== 'membership/learners')).toEqual([]);
  });
});

const DESTROYS = /^(remove|replace|set up|restore the cluster) /;

const destructiveSteps = ({ plan, fallback }) =>
  [...plan, ...(fallback?.plan ?? [])]
    .filter(({ action, hint = '' }) => DESTROYS.test(action) && !hint.startsWith('No playbook can fix this now'))
    .filter(({ action }) => !/^(remove|replace) (the|what|--)/.test(action))
    .map(({ action }) => action);

/** A restore also discards the data of its nodes, so setting up a damaged one of them anew destroys no more. */
const stepsWithinRestore = ({ causes, plan }) =>
  (/^restore the cluster on (.+) from /m.exec(plan.map(({ action }) => action).join('\n'))?.[1].split(', ') ?? [])
    .filter(node => causes.some(({ kind, text }) => kind === 'data-corrupt' && text.includes(node)))
    .map(node => `set up ${node} anew, with the data of the others`);

/** Yields the recording without each fact that it has a value for. Of the hosts, `npm test` tries the one that was struck. */
function* withoutOneFact(text: string) {
  const file = JSON.parse(text);
  const hosts = file.hosts.filter(({ name }) => isWideSweep || name === 'node002');
  for (const [place, answers] of [['the cluster', file.cluster], ...hosts.map(({ name, facts }) => [name, facts])])
    for (const [fact, answer] of Object.entries(answers).filter(([, one]) => 'value' in one)) {
      delete answers[fact];
      yield [`${fact} of ${place}`, JSON.stringify({ ...file, report: undefined })];
      answers[fact] = answer;
    }
}

const isSampled = (_: string, index: number): boolean => isWideSweep || index % 6 === 0;

test.each(names.filter(isSampled))('no missing fact makes %s look healthy, or makes its advice destroy more', name => {
  const { report } = replayed(name);
  const known = [...destructiveSteps(report), ...stepsWithinRestore(report)];
  const flaws = [...withoutOneFact(recordingText(name))].flatMap(([fact, text]) => {
    const without = reportOfText(text);
    const looksWell = report.causes.length > 0 && without.advice.reason.startsWith('all is well');
    const worse = destructiveSteps(without).filter(action => !known.includes(action));
    return [...(looksWell ? ['all is well'] : []), ...worse].map(flaw => `without ${fact}: ${flaw}`);
  });
  expect(flaws).toEqual([]);
});

fixedTest('a later check says since when a finding has been seen', () => {
  const { situation, site, atMs } = replayed('a-member-with-a-masked-unit').recording;
  const firstSeen = [{ kind: 'unit-masked', node: 'node002', atMs: 1000 }];
  expect(diagnose({ ...situation, firstSeen }, site, atMs).findings).toMatchObject([{ sinceMs: 1000 }]);
});
