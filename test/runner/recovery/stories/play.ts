// Plays one story through the real command line.
import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { execa } from 'execa';
import { asTyped, choose, readChoices } from './choose.ts';
import { findDifferences, type Repair, runScript, type Story, setScene } from './story.ts';

export type Outcome =
  | 'right'
  | 'ended with 0 and unfinished work'
  | 'circle'
  | 'no choice fits'
  | 'did not ask'
  | 'asked too late'
  | 'did not finish';

export interface Ending {
  readonly outcome: Outcome;
  readonly differences: readonly string[];
  /** Each command that was typed, and its output. */
  readonly transcript: string;
}

const MOST_COMMANDS = 3;
const TASK_FAILED = 4;
const NEEDS_DECISION = 6;

/** `program` is the `bin/quorate` of a build. Throws if the first run does not fail as the story says. */
export async function play(story: Story, program: string): Promise<Ending> {
  const top = await mkdtemp(join(tmpdir(), 'quorate-story-'));
  try {
    await mkdir(join(top, 'bin'));
    await symlink(resolve(program), join(top, 'bin/quorate'));
    return await playIn(top, story);
  } finally {
    await rm(top, { recursive: true, force: true });
  }
}

async function playIn(top: string, story: Story): Promise<Ending> {
  const folder = join(top, 'site');
  const env = {
    PATH: [join(top, 'bin'), process.env.PATH].join(delimiter),
    QUORATE_STATE_DIR: join(top, 'state'),
    NO_COLOR: '1',
  };
  let transcript = '';
  const type = async (line: string) => {
    const options = { cwd: folder, env, stdin: 'ignore', reject: false } as const;
    const { exitCode, stdout } = await execa('sh', ['-c', `${line} 2>&1`], options);
    transcript += `$ ${line}\n${stdout}\n(exit code ${exitCode})\n\n`;
    return { exitCode, screen: stdout };
  };
  const end = async (outcome: Outcome): Promise<Ending> => {
    const differences = await findDifferences(story, folder);
    return { outcome, differences, transcript };
  };
  const judge = async (otherwise: Outcome): Promise<Ending> => {
    const ending = await end('right');
    return ending.differences.length === 0 ? ending : { ...ending, outcome: otherwise };
  };

  await setScene(story, folder);
  let last = await type(`quorate run site.yml -i hosts ${story.options ?? ''}`);
  const failures = last.screen.split('\n').filter(line => /^\S+ failed /.test(line));
  if (last.exitCode !== TASK_FAILED || !failures.some(line => line.includes(story.failsAt)))
    throw new Error(`The first run did not fail at "${story.failsAt}".\n${transcript}`);

  await runScript(story.repair, folder);
  if (story.plainResume) {
    const { exitCode } = await type('quorate resume last');
    if (story.plainResume === 'asks')
      return await (exitCode === NEEDS_DECISION ? judge('asked too late') : end('did not ask'));
    return await (exitCode === 0 ? judge('ended with 0 and unfinished work') : end('did not finish'));
  }

  let user: Repair = story;
  let failed: string[] = [];
  for (let count = 0; count < MOST_COMMANDS; count++) {
    const choice = choose(readChoices(last.screen), user, failed);
    if (choice === undefined) return await end('no choice fits');
    last = await type(asTyped(choice, last.screen, user));
    if (last.exitCode === 0) return await judge('ended with 0 and unfinished work');
    failed.push(choice.command);
    if (last.exitCode === TASK_FAILED && story.later && user !== story.later) {
      user = story.later;
      failed = [];
      await runScript(user.repair, folder);
    }
  }
  return await end('circle');
}
