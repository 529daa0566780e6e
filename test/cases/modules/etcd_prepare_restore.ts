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
} from '../../support/restore-answers.ts';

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
    name: 'beside the data of a running member',
    params,
    ...on({ ...becoming(tree(SPOOL)), [active]: 'ActiveState=active\n' }, { [MARKER]: markerText() }),
    expect: builds,
  },
  {
    name: 'prepared already',
    params,
    ...on({ [list(SPOOL)]: preparedTree }, { [MARKER]: markerText() }),
    expect: { changes: 'same', result: { path: FRESH } },
  },
  {
    name: 'an interrupted restore has moved the log away',
    params,
    ...on(becoming(preparedTree.replace('snap/\nwal/\n', 'snap/\n')), { [MARKER]: markerText() }),
    expect: builds,
  },
  {
    name: 'a system directory',
    params: { ...params, dest: '/var/lib' },
    expect: { lint: [{ at: ['dest'] }], failure: { code: 'invalid-value', message: /system directory/ } },
  },
];
