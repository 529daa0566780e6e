import { onTestFinished } from 'vitest';
import { site } from './cli.ts';

/** Runs a play on the hosts `one` and `two`, which are both this machine. Without `hosts`, it takes the first. */
export async function runLocalPlay(play: object, files: Readonly<Record<string, string>> = {}, ...words: string[]) {
  const here = await site({
    'site.yml': JSON.stringify([{ hosts: 'one', gather_facts: false, ...play }]),
    'hosts.ini': 'one ansible_connection=local\ntwo ansible_connection=local\n',
    ...files,
  });
  onTestFinished(here.remove);
  return { here, ...(await here.quorate('run', 'site.yml', '-y', '-i', 'hosts.ini', ...words)) };
}
