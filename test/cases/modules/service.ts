import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { cases as all } from './systemd_service.ts';

/** It works like `systemd_service`, and has more parameters. */
export const cases: readonly ModuleCase[] = [
  ...all.slice(0, 1),
  {
    name: 'lint warns about parameters that have no effect',
    params: { name: 'x', state: 'started', sleep: 3, use: 'auto', runlevel: 'default' },
    expect: {
      lint: [
        {
          at: ['sleep'],
          severity: 'warning',
          message: '`sleep` has no effect: a restart waits until the service has stopped',
        },
      ],
    },
  },
];
