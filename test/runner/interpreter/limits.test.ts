// Which time limits count as the user's own choice, and which folders are watched as shared storage.

import { describe, expect, test } from 'vitest';
import { startLimit } from '../../../src/core/platform/starting.ts';
import { newClusterCache, storeIn } from '../../../src/core/survey/cluster-cache.ts';
import { OMIT } from '../../../src/core/value.ts';
import { adoptStartLimit, isChosenByUser, userLimitMs } from '../../../src/runner/interpreter/tasks/chosen-limits.ts';
import { storageFolders } from '../../../src/runner/interpreter/tasks/storage-folders.ts';

interface Scene {
  readonly isShipped?: boolean;
  readonly module?: object;
  /** The inputs of the playbook, and those among them that have their default. */
  readonly params?: object;
  readonly defaulted?: readonly string[];
  /** The variables that the task's `timeout` uses. Without them, the task has no such parameter. */
  readonly uses?: readonly string[];
  readonly vars?: object;
  /** The value of the parameter. */
  readonly is?: unknown;
}

function executionOf({
  isShipped = false,
  module = { name: 'command' },
  params = {},
  defaulted,
  uses,
  vars,
  is,
}: Scene) {
  const timeout = { uses: () => uses?.map(name => ({ name })), render: () => is };
  const entries = [['unit', {}], ...(uses ? [['timeout', timeout]] : [])];
  const connections = { clusterCache: newClusterCache(), platform: { sharedStorage: '/cm/shared' } };
  return {
    task: { module, args: { entries } },
    where: isShipped ? { phase: 'Add' } : {},
    names: new Map(Object.entries({ ...params, ...vars })),
    play: { params, defaultedParams: defaulted, span: {} },
    pass: { connections, deps: { isShipped: () => isShipped } },
  };
}

test.each<[string, Scene, number | undefined]>([
  ["a user's task without one", {}, undefined],
  ["a user's task with a number", { uses: [] }, 9000],
  ["a user's task with a default of their own", { uses: ['limit'], defaulted: ['limit'] }, 9000],
  ['a shipped step with a number', { isShipped: true, uses: [] }, undefined],
  ['a shipped step with a default', { isShipped: true, uses: ['limit'], defaulted: ['limit'] }, undefined],
  [
    'a shipped step with an input that was given',
    { isShipped: true, uses: ['limit', 'given'], defaulted: ['limit'] },
    9000,
  ],
  ['a shipped step that omits it', { isShipped: true, uses: ['given'], is: OMIT }, undefined],
  ['a custom module', { module: { file: 'mine.ts' } }, 0],
])("the user's limit in %s", (_, scene, limitMs) => {
  expect(userLimitMs(executionOf(scene), 9)).toBe(limitMs);
});

test("parameters that come from one expression are all the user's choice", () => {
  expect(isChosenByUser({ ...executionOf({}), task: { args: {} } }, 'timeout')).toBe(true);
});

test.each<[string, Scene, boolean]>([
  ["a user's input", { params: { start_timeout: 7 } }, true],
  ["a user's variable", { vars: { start_timeout: 7 } }, false],
  ["a user's input that is not a number", { params: { start_timeout: '7' } }, false],
  ['the input of a called procedure', { isShipped: true, vars: { start_timeout: 7 } }, true],
  ['a shipped default', { isShipped: true, params: { start_timeout: 7 }, defaulted: ['start_timeout'] }, false],
])('whether start_timeout as %s becomes the limit of the run', (_, scene, isAdopted) => {
  const execution = executionOf(scene);
  adoptStartLimit(execution);
  expect(storeIn(execution.pass.connections.clusterCache, startLimit).ms === 7000).toBe(isAdopted);
});

describe('the watched folders', () => {
  const SHARED = { path: '/cm/shared' };

  test.each([
    ['etcd_snapshot', [SHARED]],
    ['rsync_dir', [SHARED]],
    ['my_etcd_check', []],
    ['rsync_dirs', []],
  ])("of a user's %s", (name, folders) => {
    expect(storageFolders(executionOf({ module: { name }, params: { backup_dir: '/backup' } }))).toEqual(folders);
  });

  test.each<[Scene, readonly object[]]>([
    [{ params: { backup_dir: '/b', way: 'rsync' } }, [{ path: '/b', input: 'backup_dir' }]],
    [{ params: { copies_dir: '/c' } }, [{ path: '/c', input: 'copies_dir' }]],
    [
      { params: { copies_dir: '/c', way: 'rsync' } },
      [{ path: '/c', input: 'copies_dir', avoidedBy: '-e way=learner' }],
    ],
    [{ vars: { backup_dir: '/b' } }, [{ path: '/b' }]],
    [{ params: { backup_dir: '~/b' } }, []],
  ])('of a shipped step with %j', (scene, folders) => {
    expect(storageFolders(executionOf({ ...scene, isShipped: true }))).toEqual([...folders, SHARED]);
  });
});
