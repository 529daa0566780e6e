// test/e2e/full/kubeadm-sites/offsite.test.ts exports objects with a real API server.
import { FIND_API_SERVER } from '../../../src/host/scripts/find-api-server.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const params = { directory: '/backups', dest: '/root/shop', namespace: 'shop', node: 'node001' };
const siteWith = (exists: boolean, apiServer = '') => ({
  hosts: {
    headnode: { answers: { 'test -e /root/shop': { code: exists ? 0 : 1 } } },
    node001: { answers: { [`sh -c ${FIND_API_SERVER}`]: apiServer } },
  },
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'fails if nothing is selected for export',
    params: { ...params, namespace: '' },
    expect: { failure: { code: 'invalid-value', hint: /-e namespace=/ } },
  },
  {
    name: 'an existing directory is never written to',
    params,
    ...siteWith(true),
    expect: { failure: { code: 'task-failed', message: /\/root\/shop exists already/ } },
  },
  {
    name: 'fails on a host without an API server',
    params,
    ...siteWith(false),
    expect: { failure: { code: 'task-failed', message: /node001: it has no API server/, hint: /restore-keys/ } },
  },
  {
    name: 'fails if the unit of the API server is stopped',
    params,
    ...siteWith(false, 'pid=\nLoadState=loaded\n'),
    expect: { failure: { code: 'task-failed', message: /node001: its API server does not run/ } },
  },
];
