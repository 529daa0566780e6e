import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import {
  active,
  clean,
  FRESH,
  list,
  MARKER,
  make,
  markerText,
  on,
  params,
  preparedTree,
  restore,
  SPOOL,
  toMember,
  tree,
} from '../../support/restore-stubs.ts';

const builds = {
  changes: [{ what: FRESH, after: toMember }],
  risks: [],
  runs: [make, clean, restore('/cm/etcdctl')].map(line => `node001: ${line}`),
  writes: { [`node001: ${MARKER}`]: markerText() },
  result: { path: FRESH },
};
const becoming = (stdout: string) => ({ [list(SPOOL)]: { stdout, later: [{ stdout: preparedTree }] } });

export const cases: readonly ModuleCase[] = [
  {
    name: 'builds the restored data beside those of a running member',
    params,
    ...on({ ...becoming(tree(SPOOL)), [active]: 'ActiveState=active\n' }, { [MARKER]: markerText() }),
    expect: builds,
  },
  {
    name: 'changes nothing if the data are prepared already',
    params,
    ...on({ [list(SPOOL)]: preparedTree }, { [MARKER]: markerText() }),
    expect: { changes: 'same', result: { path: FRESH } },
  },
  {
    name: 'builds the data again if an interrupted restore has moved their log away',
    params,
    ...on(becoming(preparedTree.replace('snap/\nwal/\n', 'snap/\n')), { [MARKER]: markerText() }),
    expect: builds,
  },
  {
    name: 'rejects a system directory as `dest`',
    params: { ...params, dest: '/var/lib' },
    expect: { lint: [{ at: ['dest'] }], failure: { code: 'invalid-value', message: /system directory/ } },
  },
];
