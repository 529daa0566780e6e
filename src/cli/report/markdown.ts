import { introduce } from '../../core/commands/choice.ts';
import { formatBytes } from '../../core/units/bytes.ts';
import { dateAndTime } from '../../core/units/times.ts';
import { changeLine, formatDuration } from '../output/text/format.ts';
import type { ReportedChange } from './changes.ts';
import type { Commits } from './commits.ts';
import type { RunReport } from './report.ts';

/** Renders a short form of the report as Markdown, for use in a ticket. */
export function markdownReport(report: RunReport): string {
  const { playbook, outcome, message, facts, changes, decisions, snapshots, timeline, warnings } = report;
  const interruptions = timeline.filter(({ kind }) => kind === 'interruption');
  const paragraphs = [
    markdown`## ${playbook}: ${outcome}`,
    message === undefined ? '' : markdown`> ${message}`,
    facts.map(({ label, text }) => markdown`- **${label}:** ${text}`).join('\n'),
    section(
      'How to go on',
      report.choices.map(choice => markdown`- ${introduce(choice)}: ${choice.command}`),
    ),
    changes.length === 0 ? 'Nothing was changed.' : section('Changes', [...CHANGES_HEAD, ...changes.map(changeRow)]),
    report.commits ? commitSection(report.commits) : '',
    section(
      'Overrides and refusals',
      decisions.map(({ atMs, kind, text }) => markdown`- ${dateAndTime(atMs)}, ${kind}: ${text}`),
    ),
    section(
      'Interruptions',
      interruptions.map(({ atMs, title }) => markdown`- ${dateAndTime(atMs)}: ${title}`),
    ),
    section(
      'Snapshots',
      snapshots.map(
        ({ path, host, use, bytes, sha256 }) =>
          markdown`- ${path}, ${use} on ${host}, ${formatBytes(bytes)}, SHA-256 of the database ${sha256}`,
      ),
    ),
    section(
      'Warnings',
      warnings.map(warning => markdown`- Warning: ${warning}`),
    ),
  ];
  return `${paragraphs.filter(paragraph => paragraph !== '').join('\n\n')}\n`;
}

const CHANGES_HEAD = ['| UTC | step | verdict | outcome | change |', '|---|---|---|---|---|'];

function changeRow({ begunAtMs, title, host, verdicts, outcome, durationMs, diff, commands }: ReportedChange): string {
  const time = dateAndTime(begunAtMs).slice(11, 19);
  const verdict = [...new Set(verdicts.map(({ kind }) => (kind === 'refused' ? 'overridden' : kind)))].join(', ');
  const took = durationMs === undefined ? '' : `, ${formatDuration(durationMs)}`;
  const what = diff.length > 0 ? diff.map(changeLine) : commands.map(({ command }) => command);
  const step = title.includes(host) ? title : `${title}, on ${host}`;
  return markdown`| ${time} | ${step} | ${verdict} | ${outcome}${took} | ${what.join('; ')} |`;
}

function commitSection({ of, rows }: Commits): string {
  const lines = rows.map(
    ({ atMs, title, assumed, logged, differences }) =>
      markdown`| ${dateAndTime(atMs).slice(11, 19)} | ${title} | ${assumed.join('; ')} | ${logged.join('; ')} | ${differences.join('; ')} |`,
  );
  return section(markdown`What ${of} did after each commit`, [
    '| UTC | step | assumed | logged | differences |',
    '|---|---|---|---|---|',
    ...lines,
  ]);
}

function section(title: string, lines: readonly string[]): string {
  return lines.length === 0 ? '' : `### ${title}\n\n${lines.join('\n')}`;
}

/**
 * A template tag that escapes its values, so that they can't begin a line, end a cell, or form a tag, a link or
 * emphasis.
 */
function markdown(parts: TemplateStringsArray, ...values: readonly string[]): string {
  const escaped = values.map(value =>
    value
      .replace(/[\\`*_[\]<>|&~$#]/g, '\\$&')
      .split('\n')
      .join(' ⏎ '),
  );
  return String.raw({ raw: parts }, ...escaped);
}
