// Loaded before each unit test: a test that starts a process belongs in a file named `*.integration.test.ts`.
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';

function refuse(program: string): never {
  throw new Error(`a unit test started ${program}: rename its file to *.integration.test.ts`);
}

// `fork` is not refused. Only lint calls it, to move to its worker, and that depends on how busy the machine is.
Object.assign(childProcess, {
  spawn: refuse,
  spawnSync: refuse,
  exec: refuse,
  execSync: refuse,
  execFile: refuse,
  execFileSync: refuse,
});
syncBuiltinESMExports();
