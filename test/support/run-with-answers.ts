import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { projectRoot } from './lab.ts';

export type Answers = readonly (readonly [question: RegExp, answer: string])[];

/**
 * Runs quorate, as it is built, in a terminal of its own and answers each question as it appears on the last line. Resolves to all
 * that was shown, and to the exit status.
 */
export function runWithAnswers(
  folder: string,
  words: readonly string[],
  answers: Answers,
  environment: Readonly<Record<string, string>> = {},
): Promise<{ readonly exitCode: number | null; readonly shown: string }> {
  const command = [join(projectRoot, 'bin/quorate'), ...words].join(' ');
  const child = spawn('script', ['--quiet', '--return', '--flush', '--command', command, '/dev/null'], {
    cwd: folder,
    env: { ...process.env, QUORATE_STATE_DIR: join(folder, 'state'), TERM: 'dumb', ...environment },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  let shown = '';
  const left = [...answers];
  child.stdout.on('data', chunk => {
    shown += String(chunk).replaceAll('\r', '');
    const [next] = left;
    if (!next?.[0].test(shown.split('\n').at(-1) ?? '')) return;
    left.shift();
    child.stdin.write(next[1]);
  });
  return new Promise(resolve => child.on('close', exitCode => resolve({ exitCode, shown })));
}
