// Every text of every event and report is an attack, and goes the way that the commands send it: cleaned, rendered, and out through the terminal.
import { describe, expect, test } from 'vitest';
import { historyOf } from '../../../src/cli/output/history.ts';
import { jsonView } from '../../../src/cli/output/json.ts';
import { renderListing } from '../../../src/cli/output/listing.ts';
import { manualStepLines } from '../../../src/cli/output/manual-steps.ts';
import { plainView } from '../../../src/cli/output/plain.ts';
import { manualTasksOf, planView } from '../../../src/cli/output/plan.ts';
import { renderPlan } from '../../../src/cli/output/plan-text.ts';
import { renderHistory, renderRuns } from '../../../src/cli/output/runs.ts';
import { terminalView } from '../../../src/cli/output/terminal/terminal.ts';
import { patchLines } from '../../../src/cli/output/text/patch.ts';
import { withVisibleEvents, withVisibleText } from '../../../src/cli/output/text/visible-events.ts';
import { safeTerminal } from '../../../src/cli/safe-terminal.ts';
import { renderStatus, statusReport } from '../../../src/cli/status/status-report.ts';
import type { Diagnostic } from '../../../src/core/diagnostic.ts';
import type { StampedEvent, View } from '../../../src/core/event.ts';
import { visibleLine, visibleText } from '../../../src/core/visible.ts';
import { renderDiagnostics } from '../../../src/io/render-diagnostics.ts';
import { asGithub } from '../../../src/lint/formats/github.ts';
import { asGitlab } from '../../../src/lint/formats/gitlab.ts';
import { asJson } from '../../../src/lint/formats/json.ts';
import { asJunit } from '../../../src/lint/formats/junit.ts';
import { asSarif } from '../../../src/lint/formats/sarif.ts';
import { after, NOW_MS } from '../../diagnosis/edits.ts';
import { attacks, dangerIn } from '../../support/attacks.ts';
import { HandClock } from '../../support/hand-clock.ts';
import { goodRun, stamped, stoppedRun } from '../../support/run-events.ts';

/** Words of ours, by which the program decides. */
const WORDS: ReadonlySet<string> = new Set([
  ...['type', 'status', 'kind', 'role', 'health', 'moment', 'how', 'outcome', 'decision', 'code', 'answer', 'effect'],
  ...['change', 'severity', 'task'],
]);

/** A value with an attack at the end of each text that others may have chosen. */
function attacked<T>(value: T, attack: string): T {
  return JSON.parse(JSON.stringify(value), (key, inner) =>
    typeof inner === 'string' && !WORDS.has(key) ? inner + attack : inner,
  );
}

function printed(isTTY: boolean, print: (write: (text: string, what?: 'workflow-commands') => void) => void): string {
  let text = '';
  const terminal = safeTerminal({
    isTTY,
    columns: 100,
    write: part => {
      text += part;
    },
  });
  print((part, what) => terminal.write(part, what));
  return text;
}

function eventsOf(attack: string): readonly StampedEvent[] {
  const diff = { what: 'file', texts: { before: 'a\n', after: 'b\n' } };
  const where = { task: 't', name: 'n', module: 'm', host: 'h', on: 'h', within: ['w'], item: 'i' };
  const said = {
    type: 'ended',
    where,
    status: 'failed',
    durationMs: 1,
    result: { stdout: 'a\nb' },
    text: 'a\nb',
  } as const;
  const error = { code: 'command-failed', message: 'm\nm', hint: 'h', place: 'p' } as const;
  return attacked([...stamped([...goodRun, { ...said, changes: [diff], error }, ...stoppedRun])], attack);
}

function show(view: View, attack: string): void {
  for (const event of eventsOf(attack)) view.event(event);
}

function finding(attack: string): Diagnostic {
  const source = { name: `site.yml${attack}`, text: `- hosts: all\n  name: "${attack}"\n` };
  const span = { source, start: 15, end: 15 + attack.length };
  const related = [{ span, message: `here${attack}` }];
  return { code: 'unknown-keyword', severity: 'error', message: `no ${attack}`, hint: `take ${attack}`, span, related };
}

const reportOf = (attack: string) => ({
  version: '1',
  files: [`site.yml${attack}`],
  passedOver: [],
  repositoryPath: (name: string) => name,
  judged: [
    { finding: finding(attack) },
    { finding: finding(attack), suppressed: { kind: 'ignored', reason: attack } as const },
  ],
});

const outputs: Readonly<Record<string, (attack: string) => string>> = {
  'run, in a log': attack =>
    printed(false, write => show(withVisibleEvents(plainView(write, { patch: patchLines })), attack)),
  'run --json': attack => printed(false, write => show(jsonView(write), attack)),
  plan: attack => {
    const view = planView();
    show(view, attack);
    const report = view.report();
    const commands = manualStepLines(manualTasksOf(withVisibleText(report)), 'headnode').join('\n');
    return printed(false, write => write(`${renderPlan(withVisibleText(report))}${commands}`));
  },
  'runs show': attack => {
    const about = { run: 'r', playbook: 'p', user: 'u', host: 'h', version: '1', inputs: { a: 'b' }, running: false };
    const history = { ...attacked(about, attack), torn: false, ...historyOf(eventsOf(attack)) };
    return printed(false, write => write(renderHistory(withVisibleText(history))));
  },
  runs: attack => {
    const row = { run: 'r', outcome: 'done', playbook: 'p', user: 'u', host: 'h', begunAtMs: 0, lastAtMs: 0 };
    return printed(false, write => write(renderRuns(withVisibleText([attacked(row, attack)]))));
  },
  '--list-tasks': attack => {
    const task = { text: 'x', depth: 0, tags: ['y'] };
    const play = { number: 1, pattern: 'all', name: 'n', hosts: ['h'], tasks: [task], handlers: [task], tags: ['t'] };
    return printed(false, write => write(renderListing('site.yml', withVisibleText([attacked(play, attack)]))));
  },
  status: attack => {
    const holder = attacked({ run: 'r', who: 'w', sinceMs: 1, process: 'p' }, attack);
    const situation = after();
    const { cluster } = situation;
    const members = cluster?.members.map(member => ({ ...member, name: `${member.name}${attack}` })) ?? [];
    const seen = { ...situation, lock: holder, ...(cluster ? { cluster: { ...cluster, members } } : {}) };
    return printed(false, write =>
      write(renderStatus(withVisibleText(statusReport(seen, {}, NOW_MS)), undefined, true)),
    );
  },
  lint: attack => printed(false, write => write(renderDiagnostics([finding(attack)], { colour: false }))),
  'lint --format json': attack => printed(false, write => write(asJson(reportOf(attack)))),
  'lint --format sarif': attack => printed(false, write => write(asSarif(reportOf(attack)))),
  'lint --format gitlab': attack => printed(false, write => write(asGitlab(reportOf(attack)))),
  // Its texts may have several lines: nobody takes one for the program's own.
  'lint --format junit': attack =>
    printed(false, write => write(asJunit(reportOf(attack.replaceAll('FORGED', 'forged'))))),
  'a view that forgets to clean': attack => printed(false, write => write(`name: ${attack.replaceAll('\n', ' ')}\n`)),
};

describe.each(Object.entries(outputs))('%s', (_, output) => {
  test.each(Object.entries(attacks))('shows a text that %s as text', (_name, attack) => {
    expect(dangerIn(output(attack))).toBeUndefined();
  });
});

test.each(Object.entries(attacks))('at a terminal a text that %s does nothing', async (_, attack) => {
  const clock = new HandClock(0);
  let text = '';
  const out = safeTerminal({
    isTTY: true,
    columns: 100,
    write: part => {
      text += part;
    },
  });
  const view = terminalView(out, { colour: true, clock, patch: patchLines });
  show(withVisibleEvents(view), attack);
  await view.close();
  // What is left of escape sequences is the screen's own.
  const own = /\u001b\[(?:\d+A\r\u001b\[J|[0-2]m|3[1-36]m)/g;
  expect(dangerIn(text.replaceAll(own, ''), { isLog: false })).toBeUndefined();
});

test.each(Object.entries(attacks))('JSON of a text that %s means what it meant', (_, attack) => {
  const text = printed(false, write => write(JSON.stringify({ attack })));
  expect(JSON.parse(text)).toEqual({ attack });
});

test.each(Object.entries(attacks))('GitHub is given one command for a finding that %s', (_, attack) => {
  const text = printed(false, write =>
    write(asGithub({ ...reportOf(attack), judged: [{ finding: finding(attack) }] }), 'workflow-commands'),
  );
  expect(text.split('\n').filter(line => /^\s*::/.test(line))).toHaveLength(1);
  expect(text).toMatch(/^::error /);
});

test('what is shown is still to be read', () => {
  expect(visibleText('\u001b[31mred\u001b[0m\r\nnext\tcell')).toBe('red\nnext\tcell');
  expect(visibleText('größer, 1️⃣ ⚠️ 👩‍💻 日本語')).toBe('größer, 1️⃣ ⚠️ 👩‍💻 日本語');
  expect(visibleText('node\u200b001')).toBe('node\\u200b001');
  expect(visibleLine(' a\n\n b\u2028c ')).toBe('a b c');
});

test.each([
  ['beginnings of titles', '\u001b];'],
  ['beginnings of colours', '\u001b[1;'],
  ['C1 controls', '\u009d'],
  ['blank lines', '\n'],
  ['bidi controls', '\u202e'],
  ['joiners', '\u200d'],
  ['escapes', '\u001b'],
])('a hundred thousand %s take no time to speak of', (_, piece) => {
  // In quadratic time each of them would take minutes.
  const text = `${piece.repeat(100_000)}\nend`;
  expect(visibleLine(text).endsWith('end')).toBe(true);
  expect(printed(false, write => write(text)).endsWith('end')).toBe(true);
});
