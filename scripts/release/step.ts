import { execa } from 'execa';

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
