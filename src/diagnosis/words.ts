import prettyMilliseconds from 'pretty-ms';

/** Formats a time like `2026-12-23 06:00 UTC`. */
export const timeOf = (atMs: number): string => `${new Date(atMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;

/** Formats a duration like `40s`, `12m 5s` or `1d 6h`. */
export const ageOf = (ms: number): string =>
  prettyMilliseconds(Math.max(1, Math.round(ms / 1000)) * 1000, { unitCount: 2 });
