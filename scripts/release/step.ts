import { execa } from 'execa';
import type { Target } from './release.ts';

/** Says what is being made, and makes it. Where one of its `tools` is not installed, says that it is left out instead. */
export async function step(title: string, tools: readonly string[], make: () => Promise<void>): Promise<void> {
  for (const tool of tools) {
    const { code } = await execa(tool, ['--version'], { reject: false });
    if (code === 'ENOENT') {
      console.error(`release: ${title} is left out, because ${tool} is not installed`);
      return;
    }
  }
  console.error(`release: ${title}`);
  await make();
}

/** Makes something for each kind of machine. One that fails is reported and left out, unless its architecture is `required`. */
export async function forEachTarget<T>(
  targets: readonly Target[],
  required: readonly string[],
  make: (target: Target) => Promise<T>,
): Promise<ReadonlyMap<Target, T>> {
  const made = new Map<Target, T>();
  for (const target of targets) {
    try {
      made.set(target, await make(target));
    } catch (error) {
      if (required.includes(target.arch) || !(error instanceof Error)) throw error;
      console.error(`release: ${target.arch} is left out: ${error.message}`);
    }
  }
  if (made.size === 0) throw new Error('no installer could be made');
  return made;
}
