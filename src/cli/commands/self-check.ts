import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import process from 'node:process';
import { execa } from 'execa';
import { Failure } from '../../core/failure.ts';
import { trustedStateDirectory, withStateDirectory } from '../../history/state.ts';
import { exit, type Io } from '../../io/io.ts';
import { packageVersion } from '../../io/package.ts';
import { findCmsh } from '../../project/inventory/hosts.ts';
import { makeFolder } from '../../runner/journal/make-folder.ts';

/** The file in a release that lists the SHA-256 of all its other files, in the format of `sha256sum`. */
const SUMS = 'SHA256SUMS';

interface CheckResult {
  readonly isFine: boolean;
  readonly text: string;
  readonly hint?: string | undefined;
}

/** Implements `quorate self-check`: proves that this installation is complete and can work here. */
export async function selfCheckCommand(io: Io): Promise<number> {
  const findings = await Promise.all([checkFiles(io), checkNode(io), checkSsh(io), checkState(io), checkHost(io)]);
  for (const { isFine, text, hint } of findings) {
    io.out.write(`${isFine ? '✔' : '✖'} ${text}\n`);
    if (hint !== undefined) io.out.write(`  → ${hint}\n`);
  }
  return findings.every(({ isFine }) => isFine) ? exit.done : exit.failed;
}

async function checkFiles(io: Io): Promise<CheckResult> {
  const version = `quorate ${await packageVersion(io)}`;
  const sums = await readFile(join(io.packageRoot, SUMS), 'utf8').catch(() => undefined);
  if (sums === undefined) return { isFine: true, text: `${version}, from a checkout or an npm package` };
  const listed = sums
    .trimEnd()
    .split('\n')
    .map(line => [line.slice(0, 64), line.slice(66)] as const);
  const damaged = await Promise.all(
    listed.map(async ([sum, path]) => ((await sha256(join(io.packageRoot, path))) === sum ? [] : [path])),
  );
  const [first, ...others] = damaged.flat();
  if (first === undefined) return { isFine: true, text: `${version}: all ${listed.length} files are as released` };
  return {
    isFine: false,
    text: `${version}: ${first}${others.length > 0 ? ` and ${others.length} more files are` : ' is'} missing or changed`,
    hint: 'install it again',
  };
}

async function sha256(path: string): Promise<string | undefined> {
  const content = await readFile(path).catch(() => undefined);
  return content && createHash('sha256').update(content).digest('hex');
}

/** Checks that Node.js can be started as a child process, which lint, lookups and the tests of custom modules need. */
async function checkNode(io: Io): Promise<CheckResult> {
  const { stdout } = await execa(process.execPath, ['--version'], { reject: false, env: { ...io.env } });
  if (stdout === process.version) return { isFine: true, text: `Node.js ${process.version}` };
  return {
    isFine: false,
    text: `Node.js ${process.version} can't start another process of itself`,
    hint: process.execPath,
  };
}

async function checkSsh(io: Io): Promise<CheckResult> {
  const { exitCode, stderr } = await execa('ssh', ['-V'], { reject: false, env: { ...io.env } });
  if (exitCode === 0) return { isFine: true, text: `ssh: ${stderr.split(',')[0]}` };
  return { isFine: false, text: 'ssh is missing, so no other host can be reached', hint: 'install the OpenSSH client' };
}

async function checkState(io: Io): Promise<CheckResult> {
  try {
    const state = trustedStateDirectory(io);
    await withStateDirectory(state, async () => makeFolder(state));
    return { isFine: true, text: `runs are recorded in ${state}` };
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return { isFine: false, text: error.message, hint: error.hint };
  }
}

async function checkHost(io: Io): Promise<CheckResult> {
  const cmsh = findCmsh(io);
  if (cmsh !== undefined) return { isFine: true, text: `a head node of BCM: ${cmsh}` };
  return { isFine: true, text: 'not a head node of BCM: name the hosts in an inventory (-i FILE)' };
}
