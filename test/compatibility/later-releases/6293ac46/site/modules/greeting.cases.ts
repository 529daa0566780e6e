import type { ModuleCase } from 'quorate/testing';

const params = { path: '/etc/motd', text: 'welcome' };

/** Test cases for greeting: its parameters, the state of the host, and the expected result. */
export const cases: readonly ModuleCase[] = [
  {
    name: 'leaves a correct file alone',
    params,
    hosts: { node001: { files: { '/etc/motd': 'welcome' } } },
    expect: { changes: [], result: { path: '/etc/motd' } },
  },
  {
    name: 'writes a missing file',
    params,
    hosts: { node001: {} },
    expect: {
      changes: [{ what: '/etc/motd', before: 'absent', after: 'welcome' }],
      writes: { 'node001: /etc/motd': 'welcome' },
      result: { path: '/etc/motd' },
    },
  },
  {
    name: 'refuses a folder',
    params: { path: '/etc/', text: 'welcome' },
    hosts: { node001: {} },
    expect: {
      changes: [{ what: '/etc/', before: 'absent', after: 'welcome' }],
      failure: { code: 'task-failed', message: /is a folder/ },
    },
  },
];
