import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const SHOW = 'systemctl show --property=LoadState,ActiveState,SubState,MainPID,NRestarts,UnitFileState,Result -- etcd';
const STOPPED = 'LoadState=loaded\nActiveState=inactive\nSubState=dead\nMainPID=0\n';
const RUNNING = 'LoadState=loaded\nActiveState=active\nSubState=running\nMainPID=4711\n';

export const cases: readonly ModuleCase[] = [
  {
    name: 'waits until etcd has started and has run for `stable_for`',
    params: { stable_for: 2 },
    hosts: { node001: { answers: { [SHOW]: { stdout: STOPPED, later: [{ stdout: RUNNING }] } } } },
    expect: { sleptMs: 2100, result: { state: 'active', main_pid: 4711 } },
  },
  {
    name: 'fails if etcd runs although it should be inactive',
    params: { state: 'inactive', timeout: 0 },
    hosts: { node001: { answers: { [SHOW]: RUNNING } } },
    expect: {
      failure: {
        code: 'task-failed',
        message: /^etcd on node001 is not inactive/,
        hint: /ssh node001 journalctl -u etcd/,
      },
    },
  },
];
