// Each scene runs the commands that it has run under real Ansible, in the same order. record.long.test.ts keeps
// ansible.json true. docs/reference/ansible-differences.md explains the exceptions.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { planOf, trial } from '../meaning/trial.ts';
import { REMAINING_DIFFERENCES } from './differences.ts';
import { pairs } from './pairs.ts';
import { comparable, describeRun, filesOf, type Scene } from './scene.ts';
import { scenes } from './scenes.ts';

const underAnsible = JSON.parse(readFileSync(new URL('ansible.json', import.meta.url), 'utf8'));

async function expectRun(scene: Scene, expected: string): Promise<void> {
  const { changes, end } = await trial(await planOf(filesOf(scene)), undefined, { forks: 1 });
  expect(comparable(scene, describeRun(changes, end.outcome === 'done'))).toEqual(comparable(scene, expected));
}

const expectedOf = ({ name }: Scene): string => REMAINING_DIFFERENCES[name] ?? underAnsible[name];

for (const scene of [...scenes, ...pairs]) test(scene.name, () => expectRun(scene, expectedOf(scene)));

test('each exception belongs to a scene, and differs from Ansible', () => {
  for (const [name, run] of Object.entries(REMAINING_DIFFERENCES))
    expect([undefined, run], name).not.toContain(underAnsible[name]);
});
