// No inventory lists the group `etcd_members`, but lint must still know that it has several hosts.
import { describe, expect, test } from 'vitest';
import { project } from '../support/lint-project.ts';

const INVENTORY = '[etcd]\nnode001\nnode002\nnode003\n';

const stopping = (hosts: string): string => `- hosts: ${hosts}
  tasks:
    - systemd_service: { name: etcd, state: stopped }
    - wait_for_member: { name: "{{ inventory_hostname }}" }
`;

describe.each([
  ['without an inventory', []],
  ['with an inventory', ['-i', 'hosts.ini']],
])('%s', (_, options) => {
  test.each(['etcd_members', 'etcd_members:!node001'])('a stop on all of %s at once is reported', async hosts => {
    const { lint } = await project({ 'site.yml': stopping(hosts), 'hosts.ini': INVENTORY });

    expect((await lint('site.yml', ...options)).findings).toContain('warning parallel-change');
  });
});

test('an advised command does not mistake the group etcd_members for a node', async () => {
  const { quorate } = await project({ 'site.yml': stopping('etcd_members') });

  const { stderr } = await quorate('lint', 'site.yml');

  expect(stderr).toContain('-e node=NODE');
  expect(stderr).not.toContain('node=etcd_members');
});

test("if the inventory defines etcd_members itself, lint uses that group's number of hosts", async () => {
  const { lint } = await project({
    'site.yml': stopping('etcd_members'),
    'hosts.ini': `${INVENTORY}[etcd_members]\nnode001\n`,
  });

  expect((await lint('site.yml', '-i', 'hosts.ini')).findings).not.toContain('warning parallel-change');
});
