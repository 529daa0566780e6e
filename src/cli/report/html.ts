// `html` escapes every value that is not itself made by `html`.

import { html, raw } from 'hono/html';
import { introduce } from '../../core/commands/choice.ts';
import type { Verdict } from '../../core/guard.ts';
import type { Change } from '../../core/module.ts';
import { formatBytes } from '../../core/units/bytes.ts';
import { dateAndTime } from '../../core/units/times.ts';
import { formatDuration } from '../output/text/format.ts';
import type { ReportedChange } from './changes.ts';
import type { Commits } from './commits.ts';
import type { ClusterState, MemberState, MembershipHistory } from './membership.ts';
import type { RunReport } from './report.ts';
import { STYLE } from './style.ts';
import type { TimelineEntry } from './timeline.ts';

type Html = ReturnType<typeof html>;

/** Renders the report as a single HTML page without external resources or scripts. */
export async function htmlReport(report: RunReport): Promise<string> {
  const { playbook, outcome, message, facts, membership, timeline, changes, decisions, snapshots, warnings } = report;
  const time = clockOf(timeline);
  const page = await html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${playbook}: ${outcome}</title>
<style>${raw(STYLE)}</style>
</head>
<body>
<h1>${playbook} <span class="badge" data-is="${outcome}">${outcome}</span></h1>
${message !== undefined && html`<p class="error">${message}</p>`}
<dl>${facts.map(({ label, text }) => html`<dt>${label}</dt><dd>${text}</dd>\n`)}</dl>
${warnings.map(warning => html`<p class="warning">Warning: ${warning}</p>\n`)}
${report.choices.length > 0 && choiceSection(report.choices)}${membership.states.length > 1 && membershipSection(membership, time)}
<h2>Overrides and refusals</h2>
${decisions.length === 0 ? html`<p>None.</p>` : decisionTable(decisions, time)}
<h2>Timeline</h2>
${timelineTable(timeline, time)}
${report.commits && commitSection(report.commits, time)}<h2>Changes</h2>
<p class="aside">${changes.length === 0 ? 'Nothing was changed.' : 'The command below a change is the one that makes it by hand.'}</p>
${changes.map(change => changeCard(change, time))}
${snapshots.length > 0 && snapshotSection(snapshots, time)}
</body>
</html>
`;
  return page.toString();
}

type Clock = (atMs: number) => string;

/** Returns a formatter for times, which includes the date only if the run spans several days. */
function clockOf(timeline: readonly TimelineEntry[]): Clock {
  const days = new Set(timeline.map(({ atMs }) => dateAndTime(atMs).slice(0, 10)));
  return atMs => dateAndTime(atMs).slice(days.size > 1 ? 0 : 11, 19);
}

function membershipSection({ members, states }: MembershipHistory, time: Clock): Html {
  return html`<h2>Membership</h2>
<div class="wide"><table class="membership">
<thead><tr><th>UTC</th>${members.map(name => html`<th class="lane">${name}</th>`)}<th class="lane">Fault tolerance</th><th></th></tr></thead>
<tbody>${states.map(state => stateRow(state, time))}</tbody>
</table></div>
<p class="aside">Fault tolerance is the number of voters that may fail without losing quorum.
${states.some(({ isExpected }) => isExpected) && 'Rows marked “expected” are the guard’s forecast for a moment of a change, such as a restart; all others were measured. The time until the next row is not the length of a pause, because the next reading can be much later.'}</p>`;
}

function stateRow({ atMs, members, faultTolerance, caption, isExpected }: ClusterState, time: Clock): Html {
  const tolerance = faultTolerance < 0 ? 'no quorum' : String(faultTolerance);
  return html`<tr><td class="time">${time(atMs)}</td>${members.map(memberCell)}
<td class="lane"><span class="badge" data-is="${faultTolerance > 0 ? 'safe' : tolerance}">${isExpected && faultTolerance < 0 ? 'pause expected' : tolerance}</span></td>
<td>${caption}${isExpected && html` <span class="aside">(expected, not measured)</span>`}</td></tr>\n`;
}

function memberCell(state: MemberState): Html {
  if (state === 'absent') return html`<td></td>`;
  return html`<td class="lane member"><span class="badge" data-is="${state}">${state}</span></td>`;
}

function decisionTable(decisions: RunReport['decisions'], time: Clock): Html {
  const rows = decisions.map(
    ({ atMs, kind, text }) => html`<tr><td class="time">${time(atMs)}</td>
<td><span class="badge" data-is="refused">${kind}</span></td><td class="text">${text}</td></tr>\n`,
  );
  return html`<table><thead><tr><th>UTC</th><th></th><th></th></tr></thead><tbody>${rows}</tbody></table>`;
}

/**
 * Renders the timeline as bars without gaps, so that a long pause between a kill and the resume does not shrink them.
 */
function timelineTable(timeline: readonly TimelineEntry[], time: Clock): Html {
  const totalMs = timeline.reduce((sum, { durationMs = 0 }) => sum + durationMs, 1);
  const percent = (ms: number): string => ((100 * ms) / totalMs).toFixed(2);
  let spentMs = 0;
  const rows = timeline.map(({ atMs, title, durationMs, kind }) => {
    const start = html`<tr data-is="${kind}"><td class="time">${time(atMs)}</td>`;
    if (durationMs === undefined) return html`${start}<td colspan="4">${title}</td></tr>\n`;
    const place = `margin-left: ${percent(spentMs)}%; width: ${percent(durationMs)}%`;
    spentMs += durationMs;
    return html`${start}<td>${title}</td><td class="aside time">${kind !== 'checked' && kind}</td>
<td class="time number">${formatDuration(durationMs)}</td><td class="track"><div style="${place}"></div></td></tr>\n`;
  });
  return html`<table class="timeline">
<thead><tr><th>UTC</th><th>Step</th><th></th><th class="number">Took</th><th></th></tr></thead>
<tbody>${rows}</tbody></table>`;
}

function commitSection({ of, rows }: Commits, time: Clock): Html {
  const cell = (lines: readonly string[]): Html => html`<td>${lines.map(line => html`<div>${line}</div>`)}</td>`;
  const mark = (line: string): Html => html`<div><mark>${line}</mark></div>`;
  const body = rows.map(
    ({ atMs, title, assumed, logged, differences }) =>
      html`<tr><td class="time">${time(atMs)}</td><td>${title}</td>${cell(assumed)}${cell(logged)}<td>${differences.map(mark)}</td></tr>\n`,
  );
  return html`<h2>What ${of} did after each commit</h2>
<table>
<thead><tr><th>UTC</th><th>Step</th><th>Assumed</th><th>Logged</th><th>Differences</th></tr></thead>
<tbody>${body}</tbody></table>
<p class="aside">An event that was not assumed stands beside the last commit before it, which need not be its cause.</p>\n`;
}

function changeCard(change: ReportedChange, time: Clock): Html {
  const { title, host, begunAtMs, durationMs, outcome, verdicts, commands, diff, message } = change;
  return html`<article>
<h3>${title} <span class="badge" data-is="${outcome}">${outcome}</span></h3>
<p class="aside">${time(begunAtMs)} UTC on ${host}${durationMs !== undefined && `, ${formatDuration(durationMs)}`}</p>
${verdicts.map(verdictLine)}
${diff.length > 0 && html`<ul>${diff.map(diffLine)}</ul>`}
${commands.map(({ host, command }) => html`<pre><span class="aside">${host}# </span>${command}</pre>\n`)}
${message !== undefined && html`<p class="error">${message}</p>`}
</article>\n`;
}

function verdictLine({ kind, reason }: Verdict): Html {
  return html`<p><span class="badge" data-is="${kind}">${kind === 'refused' ? 'overridden' : kind}</span> ${reason}</p>`;
}

function diffLine({ what, before, after }: Change): Html {
  if (before === undefined && after === undefined) return html`<li>${what}</li>`;
  const from = before !== undefined && html`<del>${before || 'nothing'}</del> → `;
  return html`<li>${what}: ${from}<ins>${after || 'nothing'}</ins></li>`;
}

function snapshotSection(snapshots: RunReport['snapshots'], time: Clock): Html {
  const rows = snapshots.map(
    ({ atMs, use, host, path, sha256, bytes, revision }) => html`<tr><td class="time">${time(atMs)}</td>
<td><code>${path}</code><br><code class="aside">${sha256}</code></td><td>${use} on ${host}</td>
<td class="time number">${revision > 0 ? revision : 'unknown'}</td><td class="time number">${formatBytes(bytes)}</td></tr>\n`,
  );
  return html`<h2>Snapshots</h2>
<table>
<thead><tr><th>UTC</th><th>File and SHA-256</th><th></th><th class="number">Revision</th><th class="number">Size</th></tr></thead>
<tbody>${rows}</tbody></table>
<p class="aside">etcd appends the checksum to the database. To compute it again: <code>head -c -32 FILE | sha256sum</code></p>`;
}

function choiceSection(choices: RunReport['choices']) {
  return html`<h2>How to go on</h2>
${choices.map(choice => html`<p>${introduce(choice)}:</p><pre>${choice.command}</pre>\n`)}`;
}
