// These cases use scripted cmsh output. test/modules/etcd/etcd_site.test.ts uses the practice cluster's cmsh.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const CMSH = 'cmsh -n -Q -q --color no --hide-events -f @input <<< ';
const LIST = `${CMSH}device\nlist`;
const OVERLAYS = 'configurationoverlay\nlist -f name:128\n';
const SEPARATOR = 'main\nversioninfo\nhome\n';
const columns = 'hostname,ip,category,type';
const cannot = { code: 1, stdout: 'Not connected!\n' };

export const cases: readonly ModuleCase[] = [
  {
    name: 'fails if cmsh cannot reach CMDaemon',
    params: {},
    hosts: {
      headnode: {
        answers: {
          'test -x /cm/local/apps/cmd/bin/cmsh': { code: 1 },
          [[CMSH, `${OVERLAYS}home\n`, `device\nlist -d {} -f ${columns}\nhome\n`, ''].join(SEPARATOR)]: cannot,
          [CMSH + OVERLAYS]: cannot,
          [`${LIST} -d {} -f ${columns}\n`]: cannot,
          [`${LIST} -d @ -f ${columns}\n`]: cannot,
          [`${LIST} -f hostname:64,ip:40,category:64,type:32\n`]: cannot,
        },
      },
    },
    expect: { failure: { code: 'bcm-refused', message: /cannot reach CMDaemon/ } },
  },
];
