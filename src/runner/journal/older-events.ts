// Migrates the events of older journals. It works line by line, and leaves current events as they are: a resume appends
// to a journal that an older version began, so the header does not show which version wrote a line.

import { isRecord, type Json, type JsonMap } from '../../core/value.ts';

const EVENT_TYPES: ReadonlyMap<Json | undefined, string> = new Map([
  ['rehearsing', 'dry-run'],
  ['course', 'planned-changes'],
  ['consent', 'confirmed'],
]);

const ERROR_CODES: ReadonlyMap<Json | undefined, string> = new Map([
  ['consent-missing', 'not-confirmed'],
  ['outside-link', 'outside-file'],
]);

export function currentEvent(line: JsonMap): JsonMap {
  const { type, error, totals, view, verdict, steps } = line;
  const event: Record<string, Json> = { ...line };
  const currentType = EVENT_TYPES.get(type);
  if (currentType) event.type = currentType;
  if (isRecord(error)) event.error = { ...error, code: ERROR_CODES.get(error.code) ?? String(error.code) };
  if (isRecord(totals)) event.totals = withStoppedCounts(totals);
  if (isRecord(view)) event.view = currentView(view);
  if (isRecord(verdict)) event.verdict = currentVerdict(verdict);
  if (type === 'rewound') return withKeptReadings(event);
  if (Array.isArray(steps)) event.steps = steps.map((step: Json) => (isRecord(step) ? currentEvent(step) : step));
  return event;
}

/** Format 13 lists the readings that a resume kept by itself apart from the tasks that the user kept. */
function withKeptReadings({ saved, ...event }: JsonMap): JsonMap {
  return isRecord(saved) ? { ...event, keeps: [event.keeps ?? [], Object.keys(saved)].flat() } : event;
}

/** The first release counted stopped tasks as failed. */
function withStoppedCounts(totals: JsonMap): JsonMap {
  return Object.fromEntries(
    Object.entries(totals).map(([host, counts]) => [host, isRecord(counts) ? { stopped: 0, ...counts } : counts]),
  );
}

function currentView({ standing, ...view }: JsonMap): JsonMap {
  return isRecord(standing) ? { quorumStatus: currentCounts(standing), ...view } : view;
}

function currentCounts({ margin, ...counts }: JsonMap): JsonMap {
  return margin === undefined ? counts : { spareVoters: margin, ...counts };
}

/** Format 2 has a single refusal in the fields of the verdict, instead of a list. */
function currentVerdict(verdict: JsonMap): JsonMap {
  const { before, after, allowName, reason = '', next = '' } = verdict;
  const current: Record<string, Json> = { ...verdict };
  if (isRecord(before)) current.before = currentCounts(before);
  if (isRecord(after)) current.after = currentCounts(after);
  if (allowName !== undefined) current.refusals ??= [{ name: allowName, reason, next }];
  return current;
}
