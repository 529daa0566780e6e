// The first command of an ending must help with what went wrong.
import { expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { GATE, playOn, projectWith, RUN } from './project.ts';

const commandsIn = (said: string): readonly string[] => said.match(/quorate (status|doc \S+|resume)/g) ?? [];

test.each([
  ['has etcd', {}, true],
  ['has no etcd', { 'hosts.ini': '[web]\nnode004 ansible_host=10.141.0.4\n' }, false],
])('`status` is offered only if it has something to show: the inventory %s', async (_, files, isOffered) => {
  const project = await projectWith(playOn('web', [GATE]), files);
  const { exitCode, said } = await project.type(RUN);
  expect([exitCode, commandsIn(said).includes('quorate status')]).toEqual([exit.failed, isOffered]);
});

test('after a wrong input, the inputs of the playbook come before `status`', async () => {
  const project = await projectWith('');
  const { said } = await project.type(
    'run restore-cluster -i hosts.ini -e nodes=node001,node002,node003 -e snapshot=/srv/typo.db --yes',
  );
  expect(commandsIn(said)[0]).toBe('quorate doc restore-cluster');
});

test('a question that Enter cancels does not say that Enter continues', async () => {
  const project = await projectWith(playOn('web', ['{ pause: { prompt: "Go on?", confirm: true } }']));
  const { exitCode, said } = await project.type(RUN, { answers: [''] });
  expect(said).toContain('Go on? [y/N]');
  expect([exitCode, said.includes('Enter')]).toEqual([exit.interrupted, false]);
});
