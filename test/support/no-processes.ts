// Loaded before each unit test: a test that starts a process belongs in a file named `*.integration.test.ts`.
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { USUAL_LIMITS } from '../../src/lint-driver/limits.ts';

function refuse(program: string): never {
  throw new Error(`a unit test started ${program}: rename its file to *.integration.test.ts`);
}

// Lint moves to a worker if a file takes long. In these tests, that must not depend on how busy the machine is.
Object.assign(USUAL_LIMITS, { usualMs: 600_000 });

Object.assign(childProcess, {
  fork: refuse,
  spawn: refuse,
  spawnSync: refuse,
  exec: refuse,
  execSync: refuse,
  execFile: refuse,
  execFileSync: refuse,
});
syncBuiltinESMExports();
