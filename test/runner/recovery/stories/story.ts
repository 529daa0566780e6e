// Reads the stories of `causes`, and sets the scene of one. README.md explains the fields.
import { readdirSync, readFileSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import { parse } from 'yaml';

/** What the user knows about the failure and its repair. */
export type Knowledge =
  | 'cause-is-repaired'
  | 'work-was-bad'
  | 'done-by-hand'
  | 'edit-must-reach-completed-tasks'
  | 'edit-spares-completed-tasks'
  | 'change-was-reversed';

export interface Repair {
  readonly repair: string;
  readonly knows: readonly Knowledge[];
  readonly badTask?: string;
  readonly onlyOnce?: string;
}

export interface Story extends Repair {
  readonly name: string;
  /** The name of the story's file. */
  readonly cause: string;
  readonly playbook: string;
  readonly files?: Readonly<Record<string, string>>;
  readonly before?: string;
  readonly options?: string;
  readonly failsAt: string;
  readonly later?: Repair;
  readonly plainResume?: 'finishes' | 'asks';
  readonly meant: Files;
}

/** The words in each file, or null if it does not exist. */
type Files = Readonly<Record<string, string | null>>;

const HOSTS = ['web1', 'web2', 'web3', 'db1'];

const INVENTORY = `[web]
web1
web2
web3

[db]
db1

[all:vars]
ansible_connection=local
ansible_python_interpreter=/usr/bin/python3
dir="{{ playbook_dir }}/{{ inventory_hostname }}"
`;

export function readStories(folder: string = join(import.meta.dirname, 'causes')): readonly Story[] {
  const files = readdirSync(folder).filter(file => file.endsWith('.yml'));
  return files.flatMap(file => {
    const stories: Record<string, Omit<Story, 'name' | 'cause'>> = parse(readFileSync(join(folder, file), 'utf8'));
    return Object.entries(stories).map(([name, story]) => ({ ...story, name, cause: basename(file, '.yml') }));
  });
}

export async function setScene(story: Story, folder: string): Promise<void> {
  const filesOfHosts = HOSTS.flatMap(host => [
    [`${host}/conf`, 'old\n'],
    [`${host}/live`, 'old\n'],
    [`${host}/log`, ''],
  ]);
  const files: Record<string, string> = {
    ...Object.fromEntries(filesOfHosts),
    hosts: INVENTORY,
    'site.yml': story.playbook,
    ...story.files,
  };
  for (const [file, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, file)), { recursive: true, mode: 0o755 });
    await writeFile(join(folder, file), text, { mode: 0o644 });
  }
  await runScript(story.before ?? '', folder);
}

export async function runScript(script: string, folder: string): Promise<void> {
  await execa('sh', ['-ec', `umask 022\n${script}`], { cwd: folder });
}

/** Describes each file that is not as the author meant it. */
export async function findDifferences(story: Story, folder: string): Promise<readonly string[]> {
  const differences: string[] = [];
  for (const [file, meant] of Object.entries(story.meant)) {
    const text = await readFile(join(folder, file), 'utf8').catch(() => null);
    const found = text === null ? null : text.trim().replaceAll(/\s+/g, ' ');
    if (found !== meant) differences.push(`${file} is ${JSON.stringify(found)} instead of ${JSON.stringify(meant)}`);
  }
  return differences;
}
