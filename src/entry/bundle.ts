// All that quorate's own process can do, in one file: `dist/bundle.cjs`. Each part runs the modules that it needs, and no others.

export const cli = () => import('./cli.ts');
export const lintWorker = () => import('./lint-worker.ts');
export const api = () => import('../api.ts');
export const testing = () => import('../testing.ts');
