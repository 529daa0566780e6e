// Follows the page on writing a module as a new user does: in a new npm project, with the package from `npm pack`.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { project } from '../playbook-tests/project.ts';
import { inFolder } from '../support/checkout.ts';
import { filesOfPage } from '../support/files-of-page.ts';
import { projectRoot } from '../support/lab.ts';

test('the commands and files of docs/writing-a-module.md work, and `quorate test` fails for a wrong case', async () => {
  const { folder, write } = await project({});
  const inProject = inFolder(folder)({ env: { QUORATE_STATE_DIR: join(folder, 'state') } });
  // The checkout is built already, and other tests are using that build.
  const packed = await inFolder(projectRoot)`npm pack --silent --ignore-scripts --pack-destination ${folder}`;
  await inProject`npm init -y`;
  // Since version 11, npm writes this by itself.
  await inProject`npm pkg set type=commonjs`;
  await inProject`npm install ./${packed.stdout.split('\n').slice(-1)}`;

  const page = await readFile(join(folder, 'node_modules/quorate/docs/writing-a-module.md'), 'utf8');
  const commands = /^```sh\n(.*?)^```/ms.exec(page)?.[1] ?? '';
  expect((await inProject`npm exec -c ${`set -e\n${commands}`}`).stdout).toContain('3 tests: 3 passed');

  const files = filesOfPage(page);
  for (const [path, text] of Object.entries(files)) await write(path, text);
  const sources = Object.keys(files).filter(path => path.endsWith('.ts'));
  const options = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext'];
  await inProject`${process.execPath} ${join(projectRoot, 'node_modules/.bin/tsc')} ${options} ${sources}`;
  expect((await inProject`npm exec -- quorate lint --modules modules`).all).toBe(
    '2 files checked: 0 errors, 0 warnings',
  );
  expect((await inProject`npm exec -- quorate test --strict`).stdout).toContain('11 tests: 11 passed');

  const cases = 'modules/etcd_key.cases.ts';
  await write(cases, files[cases]?.replace("before: 'off'", "before: 'wrong'") ?? '');
  expect(await inProject({ reject: false })`npm exec -- quorate test --strict`).toMatchObject({
    exitCode: 4,
    stdout: expect.stringContaining('✘ replaces another value'),
  });
});
