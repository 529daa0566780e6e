// Runs the scenes with real Ansible. After a change of a scene, write ansible.json anew with ansible-core 2.14:
//
//     npx vitest run --project long runner/like-ansible --update

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { isNewAnsible } from '../../support/ansible-site.ts';
import { UNDER_2_20 } from './differences.ts';
import { pairs } from './pairs.ts';
import { runWithAnsible } from './run-with-ansible.ts';
import { comparable } from './scene.ts';
import { scenes } from './scenes.ts';

const all = [...scenes, ...pairs];
const recorded = JSON.parse(readFileSync(new URL('ansible.json', import.meta.url), 'utf8'));
const timeout = 1_800_000;

// QUORATE_OTHER_ANSIBLE chooses the version, and with it one of these two comparisons.
if (await isNewAnsible()) {
  for (const scene of all)
    test(`under ansible-core 2.20: ${scene.name}`, async () => {
      const expected = UNDER_2_20[scene.name] ?? recorded[scene.name];
      expect(comparable(scene, await runWithAnsible(scene))).toEqual(comparable(scene, expected));
    });
} else {
  test('ansible.json has the commands that ansible-core 2.14 runs', { timeout }, async () => {
    const runs: Record<string, string> = {};
    for (const scene of all) runs[scene.name] = await runWithAnsible(scene);
    await expect(`${JSON.stringify(runs, undefined, 2)}\n`).toMatchFileSnapshot('ansible.json');
  });
}
