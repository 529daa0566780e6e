// The script that loads etcd's module, with a function that acts like Modules 3.2: it always ends with 0.
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { MODULE_ENVIRONMENT } from '../../src/host/read-command.ts';

const MODULES = `module() {
  case "$1 $2 $LOADEDMODULES" in
    'unload '*kubernetes* | 'load '*' '*etcd* | 'load etcd/missing '*) ;;
    'unload '*) LOADEDMODULES= ;;
    *) export LOADEDMODULES=$2 ETCDCTL_ENDPOINTS=$2 ;;
  esac
}
`;

test.each([
  ['is loaded already', 'etcd/a', ['etcd/a'], 'etcd/a'],
  ['conflicts with that of another cluster', 'etcd/b', ['etcd/a'], 'etcd/a'],
  ['is required by another module', 'etcd/a:kubernetes', ['etcd/a'], 'etcd/a'],
  ['has another name', '', ['etcd/missing', 'etcd'], 'etcd'],
])("the variables of etcd's environment module are read if the module %s", async (_, loaded, names, expected) => {
  const { stdout } = await execa('bash', ['-c', MODULES + MODULE_ENVIRONMENT, 'bash', ...names], {
    env: { LOADEDMODULES: loaded },
  });
  expect(stdout.split('\0')).toContain(`ETCDCTL_ENDPOINTS=${expected}`);
});
