import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';

export interface Measurement {
  /** The processor time of the whole machine, which also runs the hosts. */
  readonly processorMs: number;
  readonly wallMs: number;
  /** The peak memory of the command's largest process. */
  readonly megabytes: number;
}

const MS_PER_TICK = 10;

/** Returns the processor time that this machine has used since its boot. */
export function machineProcessorMs(): number {
  const [, user, nice, system, , , interrupts, softInterrupts] = readFileSync('/proc/stat', 'utf8').split(/\s+/, 8);
  return [user, nice, system, interrupts, softInterrupts].reduce((sum, ticks) => sum + Number(ticks) * MS_PER_TICK, 0);
}

/** Runs a command in a folder. `idleShare` is the part of one processor that the machine uses anyway. Throws if it fails. */
export async function measure(command: readonly string[], cwd: string, idleShare: number): Promise<Measurement> {
  const memory = join(cwd, 'memory');
  const beforeMs = machineProcessorMs();
  const words = ['--format=%M', `--output=${memory}`, ...command];
  const { durationMs } = await execa('/usr/bin/time', words, { cwd, stdin: 'ignore', maxBuffer: 2 ** 30 });
  return {
    processorMs: machineProcessorMs() - beforeMs - idleShare * durationMs,
    wallMs: durationMs,
    megabytes: Number(readFileSync(memory, 'utf8')) / 1024,
  };
}
