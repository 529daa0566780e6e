// The entry point of `dist/bundle.cjs`, which holds all the code of quorate's own process. Each export loads only the
// modules that it needs.

export const cli = () => import('./cli.ts');
export const lintWorker = () => import('./lint-worker.ts');
export const api = () => import('../api.ts');
export const testing = () => import('../testing.ts');
