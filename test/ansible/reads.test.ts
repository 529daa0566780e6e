import { expect, test } from 'vitest';
import { ansibleModule } from '../../src/modules/ansible/ansible-module.ts';

const uri = ansibleModule({ name: 'uri', traits: { name: 'ansible.builtin.uri', check_mode: 'none', parameters: {} } });
const url = 'https://localhost:6443/readyz';

test.each([
  [{ url }, true],
  [{ url, method: 'head' }, true],
  [{ url, method: 'POST' }, false],
  [{ url, method: '{{ verb }}' }, false],
  [{ url, body: 'stop' }, false],
  [{ url, dest: '/etc/etcd/etcd.conf' }, false],
  [{}, false],
])('whether `uri` with %j only reads is %s', (params, isRead) => {
  expect([uri.changes(params) === 'no', uri.risks(params, 'node001').length === 0]).toEqual([isRead, isRead]);
});
