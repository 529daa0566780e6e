/** Formats a time in UTC like `2026-04-01 08:30:00`. */
export const plainTime = (atMs: number): string => new Date(atMs).toISOString().slice(0, 19).replace('T', ' ');

/** Formats a time like `2026-04-01 08:30:00 UTC`. */
export const dateAndTime = (atMs: number): string => `${plainTime(atMs)} UTC`;

/** Formats a time in UTC like `20260401083000`. */
export const timestamp = (atMs: number): string => plainTime(atMs).replace(/\D/g, '');
