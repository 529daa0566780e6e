/**
 * The system's programs, for a test that builds a PATH of its own. In a step that may start programs, these are only the
 * declared ones (declared-path.ts).
 */
export const SYSTEM_PATH = process.env.DECLARED_PROGRAMS ?? '/usr/bin:/bin';
