import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { type Site, site } from '../../support/cli.ts';
import { markedFiles, marker } from './marked-project.ts';

/** The server has a process of its own, because a lookup blocks that of the run. */
const SERVER = `require('node:http').createServer((_, response) => response.end(process.argv[1]))
  .listen(0, '127.0.0.1', function () { console.log(this.address().port); });`;

/** Writes the marked project into a folder. Its playbook fails at the last task unless the port is 443. */
export async function stagedProject(port: number): Promise<Site> {
  const server = spawn(process.execPath, ['--eval', SERVER, marker('url')]);
  onTestFinished(() => void server.kill());
  const [serverPort] = await once(server.stdout, 'data');
  const project = await site(markedFiles(`http://127.0.0.1:${Number(serverPort)}`, port));
  onTestFinished(project.remove);
  await chmod(join(project.folder, 'note'), 0o755);
  return project;
}
