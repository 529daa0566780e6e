import { describe, expect, test } from 'vitest';
import { recordedEnding } from '../../../src/cli/output/ending/ending.ts';
import { renderEnding } from '../../../src/cli/output/ending/render.ts';
import { historyOf } from '../../../src/cli/output/history.ts';
import { renderHistory } from '../../../src/cli/output/runs.ts';
import { unpainted } from '../../../src/cli/output/text/paint.ts';
import { markdownReport } from '../../../src/cli/report/markdown.ts';
import { reportOf } from '../../../src/cli/report/report.ts';
import { stampEvents, three, where } from '../../support/run-events.ts';

const SCREEN = { paint: unpainted, columns: 80, rows: 24, isBrief: false };
const CHOICES = [{ purpose: 'To continue the run', command: 'quorate resume r1' }];

const ended = (name, status, more = {}) => ({
  type: 'ended',
  where: where(name, { task: name }),
  status,
  durationMs: 1,
  changes: [],
  result: {},
  ...more,
});

function failedRun({ message = 'it broke', end = {}, tasks = [], view = three } = {}) {
  const error = { code: 'task-failed', message };
  return stampEvents([
    { type: 'run-started', run: 'r1', playbook: 'site.yml', inputs: {}, hosts: ['headnode'], check: false },
    ...tasks,
    ended('Patch', 'failed', { error }),
    { type: 'membership', moment: 'after', view },
    {
      type: 'run-ended',
      outcome: 'failed',
      durationMs: 1000,
      totals: {},
      error,
      next: [],
      advice: { choices: CHOICES },
      details: 'quorate runs show r1',
      ...end,
    },
  ]);
}

describe('the ending on a terminal of 80 by 24', () => {
  test('cuts a long cause, and prints all of it above the screen', () => {
    const message = Array.from({ length: 40 }, (_, at) => `line ${at + 1}`).join('\n');
    const lines = renderEnding(recordedEnding(failedRun({ message })), SCREEN);
    expect(lines.slice(-23).join('\n')).toMatch(/^FAILED.*line 1\n.*Cluster now.*\n {2}quorate resume r1$/s);
    expect(lines.slice(0, -23).join('\n')).toContain('line 40');
  });

  test('gives the details only the lines that the choices leave, while a log has them all', () => {
    const choices = Array.from({ length: 7 }, (_, at) => ({
      purpose: 'If',
      command: `quorate resume r1 --repeat t${at}`,
    }));
    const tasks = ['a', 'b', 'c', 'd'].map(name => ended(`Change ${name}`, 'changed'));
    const ending = recordedEnding(failedRun({ tasks, end: { advice: { choices } } }));
    const lines = renderEnding(ending, SCREEN);
    expect(lines.length).toBeLessThanOrEqual(23);
    expect(lines.filter(line => line.includes('--repeat'))).toHaveLength(7);
    expect(lines.join()).not.toContain('Change d');
    expect(renderEnding(ending, { ...SCREEN, rows: undefined }).join()).toContain('Change d');
  });

  test('does not say that clients can write while an alarm is raised', () => {
    const ending = recordedEnding(failedRun({ view: { ...three, alarms: ['NOSPACE'] } }));
    expect(renderEnding(ending, SCREEN).join(' ')).toContain('etcd accepts no writes (alarm NOSPACE)');
  });
});

test('the hint of a journal before format 13 is shown as it is, beside its commands', () => {
  const command = 'quorate run replace-online-member -e node=node003 -e boot=1';
  const error = { code: 'condition-not-met', message: 'it is healthy', hint: `To reinstall it: ${command}` };
  const { advice } = recordedEnding(failedRun({ end: { advice: undefined, error, next: [command] } }));
  expect(advice).toEqual({ note: error.hint, choices: [{ purpose: 'Next', command }] });
});

test('a command in the message of a task is not offered, because a host may have written it', () => {
  const { advice } = recordedEnding(failedRun({ message: 'To repair it: quorate run remove-member -e node=a' }));
  expect(advice.choices).toEqual(CHOICES);
});

describe('a recorded run that has failed', () => {
  const events = failedRun({ tasks: [ended('Not needed', 'skipped')] });
  const about = { playbook: 'site.yml', user: 'u', host: 'h', version: '1', inputs: {} };

  test('ends in `runs show` with its ending, and lists skipped tasks only with -v', () => {
    const history = { ...about, run: 'r1', running: false, torn: false, ...historyOf(events) };
    const text = renderHistory(history, { ending: recordedEnding(events) });
    expect(text).toMatch(/\nFAILED after .*\nPatch, headnode: it broke.*Cluster now.*\n {2}quorate resume r1\n$/s);
    expect(text).not.toContain('Not needed');
    expect(renderHistory(history, { verbose: true })).toContain('Not needed');
  });

  test('has its choices in the report', () => {
    const header = { journal: 16, run: 'r1', about: { ...about, options: {}, secrets: [], inventory: { hosts: [] } } };
    expect(markdownReport(reportOf({ header, events }, false))).toContain('- To continue the run: quorate resume r1');
  });
});
