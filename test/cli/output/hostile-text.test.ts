// Text from hosts and playbooks must not control the terminal or forge lines in a log. Each test appends a hostile
// string to the free text of events and reports, and then sanitizes, renders and prints them as the commands do.

import { describe, expect, test } from 'vitest';
import { recordedEnding } from '../../../src/cli/output/ending/ending.ts';
import { historyOf } from '../../../src/cli/output/history.ts';
import { jsonView } from '../../../src/cli/output/json.ts';
import { renderListing } from '../../../src/cli/output/listing.ts';
import { manualStepLines } from '../../../src/cli/output/manual-steps.ts';
import { plainView } from '../../../src/cli/output/plain.ts';
import { manualTasksOf, planView } from '../../../src/cli/output/plan.ts';
import { renderPlan } from '../../../src/cli/output/plan-text.ts';
import { renderHistory, renderRuns } from '../../../src/cli/output/runs.ts';
import { terminalView } from '../../../src/cli/output/terminal/terminal.ts';
import { painter } from '../../../src/cli/output/text/paint.ts';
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
import { ManualClock } from '../../support/manual-clock.ts';
import { goodRun, stampEvents, stoppedRun } from '../../support/run-events.ts';

/** Fields whose values quorate itself sets and branches on, so that they never hold untrusted text. */
const ENUM_FIELDS: ReadonlySet<string> = new Set([
  ...['type', 'status', 'kind', 'role', 'health', 'moment', 'how', 'outcome', 'decision', 'code', 'answer', 'effect'],
  ...['change', 'severity', 'task'],
]);

/** Returns a copy of the value with the attack appended to every string outside ENUM_FIELDS. */
function withAttack<T>(value: T, attack: string): T {
  return JSON.parse(JSON.stringify(value), (key, inner) =>
    typeof inner === 'string' && !ENUM_FIELDS.has(key) ? inner + attack : inner,
  );
}

/** Returns the text that reaches the terminal when `print` writes through `safeTerminal`. */
function captureOutput(
  isTTY: boolean,
  print: (write: (text: string, what?: 'workflow-commands') => void) => void,
): string {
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

function hostileEvents(attack: string): readonly StampedEvent[] {
  const diff = { what: 'file', texts: { before: 'a\n', after: 'b\n' } };
  const where = { task: 't', name: 'n', module: 'm', host: 'h', on: 'h', within: ['w'], item: 'i' };
  const failedTask = {
    type: 'ended',
    where,
    status: 'failed',
    durationMs: 1,
    result: { stdout: 'a\nb' },
    text: 'a\nb',
  } as const;
  const error = { code: 'command-failed', message: 'm\nm', hint: 'h', place: 'p' } as const;
  return withAttack([...stampEvents([...goodRun, { ...failedTask, changes: [diff], error }, ...stoppedRun])], attack);
}

function sendHostileEvents(view: View, attack: string): void {
  for (const event of hostileEvents(attack)) view.event(event);
}

function hostileFinding(attack: string): Diagnostic {
  const source = { name: `site.yml${attack}`, text: `- hosts: all\n  name: "${attack}"\n` };
  const span = { source, start: 15, end: 15 + attack.length };
  const related = [{ span, message: `here${attack}` }];
  return { code: 'unknown-keyword', severity: 'error', message: `no ${attack}`, hint: `take ${attack}`, span, related };
}

const hostileLintReport = (attack: string) => ({
  version: '1',
  files: [`site.yml${attack}`],
  passedOver: [],
  repositoryPath: (name: string) => name,
  judged: [
    { finding: hostileFinding(attack) },
    { finding: hostileFinding(attack), suppressed: { kind: 'ignored', reason: attack } as const },
  ],
});

/** For each kind of output, a function that prints hostile data in it. */
const outputs: Readonly<Record<string, (attack: string) => string>> = {
  'run, in a log': attack =>
    captureOutput(false, write =>
      sendHostileEvents(withVisibleEvents(plainView(write, { patch: patchLines })), attack),
    ),
  'run --json': attack => captureOutput(false, write => sendHostileEvents(jsonView(write), attack)),
  plan: attack => {
    const view = planView();
    sendHostileEvents(view, attack);
    const report = view.report();
    const commands = manualStepLines(manualTasksOf(withVisibleText(report)), 'headnode').join('\n');
    return captureOutput(false, write => write(`${renderPlan(withVisibleText(report))}${commands}`));
  },
  'runs show': attack => {
    const about = { run: 'r', playbook: 'p', user: 'u', host: 'h', version: '1', inputs: { a: 'b' }, running: false };
    const history = { ...withAttack(about, attack), torn: false, ...historyOf(hostileEvents(attack)) };
    const ending = recordedEnding(withVisibleText(hostileEvents(attack)));
    return captureOutput(false, write => write(renderHistory(withVisibleText(history), { ending })));
  },
  runs: attack => {
    const row = { run: 'r', outcome: 'done', playbook: 'p', user: 'u', host: 'h', begunAtMs: 0, lastAtMs: 0 };
    return captureOutput(false, write => write(renderRuns(withVisibleText([withAttack(row, attack)]))));
  },
  '--list-tasks': attack => {
    const task = { text: 'x', depth: 0, tags: ['y'] };
    const play = { number: 1, pattern: 'all', name: 'n', hosts: ['h'], tasks: [task], handlers: [task], tags: ['t'] };
    return captureOutput(false, write => write(renderListing('site.yml', withVisibleText([withAttack(play, attack)]))));
  },
  status: attack => {
    const holder = withAttack({ run: 'r', who: 'w', sinceMs: 1, process: 'p' }, attack);
    const situation = after();
    const { cluster } = situation;
    const members = cluster?.members.map(member => ({ ...member, name: `${member.name}${attack}` })) ?? [];
    const seen = { ...situation, lock: holder, ...(cluster ? { cluster: { ...cluster, members } } : {}) };
    return captureOutput(false, write =>
      write(renderStatus(withVisibleText(statusReport(seen, {}, NOW_MS)), undefined, true)),
    );
  },
  lint: attack => captureOutput(false, write => write(renderDiagnostics([hostileFinding(attack)], { colour: false }))),
  'lint --format json': attack => captureOutput(false, write => write(asJson(hostileLintReport(attack)))),
  'lint --format sarif': attack => captureOutput(false, write => write(asSarif(hostileLintReport(attack)))),
  'lint --format gitlab': attack => captureOutput(false, write => write(asGitlab(hostileLintReport(attack)))),
  // XML text may span lines, so a forged line is harmless here, and its marker is disabled.
  'lint --format junit': attack =>
    captureOutput(false, write => write(asJunit(hostileLintReport(attack.replaceAll('FORGED', 'forged'))))),
  'a view that does not sanitize its text': attack =>
    captureOutput(false, write => write(`name: ${attack.replaceAll('\n', ' ')}\n`)),
};

describe.each(Object.entries(outputs))('the output of %s', (_, output) => {
  test.each(Object.entries(attacks))('neutralizes a string that %s', (_name, attack) => {
    expect(dangerIn(output(attack))).toBeUndefined();
  });
});

test.each(Object.entries(attacks))('the live terminal view neutralizes a string that %s', async (_, attack) => {
  const clock = new ManualClock(0);
  let text = '';
  const out = safeTerminal({
    isTTY: true,
    columns: 100,
    write: part => {
      text += part;
    },
  });
  const view = terminalView(out, { colour: true, clock, patch: patchLines });
  sendHostileEvents(withVisibleEvents(view), attack);
  await view.close();
  // The view itself moves the cursor and sets colours. Any other escape sequence comes from the attack.
  const viewEscapes = /\u001b\[(?:\d+A\r\u001b\[J|[12]m|22m|3[1-369]m)/g;
  expect(dangerIn(text.replaceAll(viewEscapes, ''), { isLog: false })).toBeUndefined();
});

test.each(['red', 'green', 'yellow', 'cyan', 'bold', 'dim'])('the style %s reaches a terminal whole', style => {
  const text = painter(true)(style, 'word');
  expect(captureOutput(true, write => write(text))).toBe(text);
});

test.each(Object.entries(attacks))('JSON output preserves the value of a string that %s', (_, attack) => {
  const text = captureOutput(false, write => write(JSON.stringify({ attack })));
  expect(JSON.parse(text)).toEqual({ attack });
});

test.each(Object.entries(attacks))(
  'lint --format github prints exactly one workflow command for a finding that %s',
  (_, attack) => {
    const text = captureOutput(false, write =>
      write(
        asGithub({ ...hostileLintReport(attack), judged: [{ finding: hostileFinding(attack) }] }),
        'workflow-commands',
      ),
    );
    expect(text.split('\n').filter(line => /^\s*::/.test(line))).toHaveLength(1);
    expect(text).toMatch(/^::error /);
  },
);

test('sanitizing keeps Unicode text and emoji, strips colours, and escapes invisible characters', () => {
  expect(visibleText('\u001b[31mred\u001b[0m\r\nnext\tcell')).toBe('red\nnext\tcell');
  expect(visibleText('größer, 1️⃣ ⚠️ 👩‍💻 日本語')).toBe('größer, 1️⃣ ⚠️ 👩‍💻 日本語');
  expect(visibleText('node\u200b001')).toBe('node\\u200b001');
  expect(visibleLine(' a\n\n b\u2028c ')).toBe('a b c');
});

test.each([
  ['unterminated title sequences', '\u001b];'],
  ['unterminated colour sequences', '\u001b[1;'],
  ['C1 controls', '\u009d'],
  ['blank lines', '\n'],
  ['bidi controls', '\u202e'],
  ['joiners', '\u200d'],
  ['escapes', '\u001b'],
])('sanitizing 100,000 %s does not take quadratic time', (_, piece) => {
  // In quadratic time each of them would take minutes.
  const text = `${piece.repeat(100_000)}\nend`;
  expect(visibleLine(text).endsWith('end')).toBe(true);
  expect(captureOutput(false, write => write(text)).endsWith('end')).toBe(true);
});
