// Types the commands of docs/tutorial.md on a practice cluster, and looks for the output that the page shows.
import { readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { describeOnLab, labNamed } from '../../../support/lab.ts';
import { Terminal } from '../../../support/terminal.ts';

/** A block of commands, with its exit code if that is not 0, and the output below it. */
const STEP =
  /(?:<!-- exit: (\d+) -->\n)?```sh\n# on (your machine|the head node)\n(.*?)\n```(?:\n\n```text\n(.*?)```)?/gs;
const QUESTION = 'Type yes or no:';
const ENDED = /exit code (\d+)\.\n/;
const STEP_MS = 600_000;

interface Outcome {
  readonly exitCode: number;
  readonly printed: string;
}

const page = readFileSync('docs/tutorial.md', 'utf8');
const lab = labNamed('e2e-tutorial');

async function onThisMachine(commands: string): Promise<Outcome> {
  let printed = '';
  for (const line of commands.split('\n')) {
    expect(line).toMatch(/^quorate lab /);
    const [verb = '', ...words] = line.split(' ').slice(2);
    const { exitCode, stdout, stderr } = await lab.lab(verb, ...words);
    printed += `${stderr}\n${stdout}\n`;
    if (exitCode !== 0) return { exitCode, printed };
  }
  return { exitCode: 0, printed };
}

/** Runs the commands in a terminal, and confirms the plan if there is one. */
async function onHeadNode(commands: string): Promise<Outcome> {
  await lab.must('headnode', ['tee', '/tmp/step.sh'], `${commands}\n`);
  const reader = new Terminal(lab.name, 'headnode');
  try {
    reader.answer('bash -e /tmp/step.sh; echo "exit code $?."');
    let printed = await reader.waitFor(text => text.includes(QUESTION) || ENDED.test(text), commands, STEP_MS);
    if (!ENDED.test(printed)) {
      reader.answer('yes');
      printed += await reader.waitFor(text => ENDED.test(text), commands, STEP_MS);
    }
    return { exitCode: Number(ENDED.exec(printed)?.[1]), printed: stripVTControlCharacters(printed) };
  } finally {
    reader.close();
  }
}

/** The page leaves out whole lines, and parts of lines at `…`. The rest must appear in its order. */
function expectExcerpt(printed: string, excerpt: string): void {
  let rest = printed;
  for (const part of excerpt.split(/[\n…]/).map(text => text.trim())) {
    expect(rest).toContain(part);
    rest = rest.slice(rest.indexOf(part) + part.length);
  }
}

describeOnLab('the tutorial', () => {
  test('works as it is written', { timeout: 1_200_000 }, async () => {
    const steps = [...page.matchAll(STEP)];
    expect(page.replace(STEP, ''), 'every block belongs to a step').not.toContain('```');
    onTestFinished(async () => void (await lab.lab('down')));
    await lab.lab('down');
    for (const [, code = '0', place, commands = '', excerpt = ''] of steps) {
      const { exitCode, printed } = await (place === 'your machine' ? onThisMachine : onHeadNode)(commands);
      expect(exitCode, `${commands}\n${printed}`).toBe(Number(code));
      expectExcerpt(printed, excerpt);
    }
  });
});
