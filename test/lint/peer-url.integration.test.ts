import { expect, test } from 'vitest';
import { project } from '../support/lint-project.ts';

const HOSTS = 'one ansible_connection=local\n';
const playOf = (play: object): string => JSON.stringify([{ hosts: 'one', gather_facts: false, ...play }]);

test.each([
  ['bcm', true],
  ['external', false],
])('on the platform %s, lint reports a peer URL without TLS: %s', async (platform, isReported) => {
  const tasks = [{ etcdctl_member: { name: 'two', state: 'learner', peer_url: 'http://192.0.2.2:2380' } }];
  const hosts = `[etcd]\n${HOSTS}[etcd:vars]\netcd_platform=${platform}\n`;
  const here = await project({ hosts, 'site.yml': playOf({ tasks }) });
  const { stdout } = await here.quorate('lint', '-i', 'hosts', '--format', 'json', 'site.yml');
  expect(JSON.stringify(JSON.parse(stdout).findings).includes('use https')).toBe(isReported);
});
