// Runs the scenes with real Ansible. After a change of a scene, write ansible.json anew:
//
//     npx vitest run --project long runner/like-ansible --update

import { expect, test } from 'vitest';
import { pairs } from './pairs.ts';
import { runWithAnsible } from './run-with-ansible.ts';
import { comparable } from './scene.ts';
import { scenes } from './scenes.ts';

test('ansible.json has the commands that Ansible runs', { timeout: 3_600_000 }, async () => {
  const runs: Record<string, string> = {};
  for (const scene of [...scenes, ...pairs])
    runs[scene.name] = comparable(scene, await runWithAnsible(scene)).join(' ');
  await expect(`${JSON.stringify(runs, undefined, 2)}\n`).toMatchFileSnapshot('ansible.json');
});
