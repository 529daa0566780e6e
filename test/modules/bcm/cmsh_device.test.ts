// cmsh_device against the practice cluster's cmsh, under every way in which the real one may answer.
import { describe, expect, it } from 'vitest';
import type { ConvergeModule } from '../../../src/core/module.ts';
import { bootOf } from '../../../src/lab/standin/cmdaemon/provisioning.ts';
import { applySetting } from '../../../src/lab/standin/cmdaemon/settings.ts';
import type { State } from '../../../src/lab/standin/state.ts';
import { clusterState } from '../../../src/memory-cluster/platforms/bcm-state.ts';
import { memoryStore } from '../../../src/memory-cluster/platforms/bcm-store.ts';
import { modules } from '../../../src/modules/index.ts';
import { cmshHost } from '../../support/cmsh-host.ts';

const found = modules.find(module => module.name === 'cmsh_device');
if (found?.kind !== 'converge') throw new Error('there is no cmsh_device');
const module: ConvergeModule = found;

const given = { node: 'node003', confirm: true, timeout: 30, environment_module: 'etcd/kube-default', cmsh: 'cmsh' };
const BOOT = '00000000-0000-4000-8000-000000000001';
const device = (state: State) => state.objects.device.find(one => one.name === 'node003');

const settings = [
  'profile=strict',
  'profile=lax',
  'profile=silent',
  'fault.eventsInOutput=true',
  'fault.cellWidth=6',
  'fault.noHeaders=true',
];

describe.each(settings)('cmsh_device under %s', setting => {
  const newStore = () => {
    const store = memoryStore(clusterState(['node001', 'node002', 'node003']));
    applySetting(store.state, setting);
    return store;
  };

  it('reads a node', async () => {
    const { host } = cmshHost(newStore());
    expect(await module.observe(host, given as never)).toMatchObject({
      kind: 'same',
      result: { status: 'DOWN', install_mode: '', next_install_mode: '', data_node: true, boot_id: '' },
    });
  });

  it('sets the next install mode and reads it back', async () => {
    const store = newStore();
    const { host } = cmshHost(store);
    const params = { ...given, next_install_mode: 'NOSYNC' };
    const first = await module.observe(host, params as never);
    expect(first).toMatchObject({ kind: 'differs', changes: [{ before: 'none', after: 'NOSYNC' }] });
    if (first.kind === 'differs') await module.apply(host, params as never, first.state);
    expect(device(store.state)?.values.nextinstallmode).toBe('NOSYNC');
    expect((await module.observe(host, params as never)).kind).toBe('same');
  });

  it.each(['AUTO', ''])(
    'changes nothing if a node inherits the install mode %j from its category',
    async install_mode => {
      const { host } = cmshHost(newStore());
      expect((await module.observe(host, { ...given, install_mode } as never)).kind).toBe('same');
    },
  );

  it('makes a node a data node, and leaves a head node alone', async () => {
    const store = newStore();
    const { host } = cmshHost(store);
    const params = { ...given, node: 'node004', data_node: true };
    const first = await module.observe(host, params as never);
    expect(first).toMatchObject({ kind: 'differs', changes: [{ what: 'node004: datanode', after: 'yes' }] });
    if (first.kind === 'differs') await module.apply(host, params as never, first.state);
    expect(await module.observe(host, params as never)).toMatchObject({ kind: 'same', result: { data_node: true } });
    expect((await module.observe(host, { ...params, node: 'headnode' } as never)).kind).toBe('same');
  });

  it('answers a node installer that asks late for confirmation, without another reboot', async () => {
    const store = newStore();
    const at = device(store.state);
    if (at !== undefined) Object.assign(at.values, { status: 'INSTALLING', nextinstallmode: 'FULL' });
    const { host: head, scripts } = cmshHost(store);
    let pauses = 0;
    const install = async (): Promise<void> => {
      const boot = bootOf(store.state, 'node003');
      pauses += 1;
      if (pauses === 5) boot.installer = 'waiting';
      if (boot.installer === 'confirmed')
        Object.assign(device(store.state)?.values ?? {}, { status: 'INSTALLER_CALLINGINIT' });
    };
    const host = { ...head, clock: { ...head.clock, now: () => pauses * 2000, sleep: install } };
    const params = { ...given, provision: 'FULL', other_than_boot: BOOT };
    // The node itself does not answer while it is installed.
    const asking = { ...host, peer: () => ({ ...host, name: 'node003', readFile: async () => undefined }) };
    const first = await module.observe(asking, params as never);
    expect(first).toMatchObject({ kind: 'differs', state: { provision: 'wait' } });
    if (first.kind === 'differs') await module.apply(asking, params as never, first.state);
    expect(store.state.boots.node003?.installer).toBe('confirmed');
    expect(scripts.join('')).not.toContain('reboot');
  });

  it('does not reboot if the commit has lost the install mode', async () => {
    const store = newStore();
    store.state.faults.commitLosesChange = true;
    const { host } = cmshHost(store);
    const params = { ...given, provision: 'FULL', other_than_boot: BOOT };
    const asking = { ...host, peer: () => ({ ...host, name: 'node003', readFile: async () => undefined }) };
    const first = await module.observe(asking, params as never);
    if (first.kind !== 'differs') throw new Error('nothing to do');
    await expect(module.apply(asking, params as never, first.state)).rejects.toMatchObject({ code: 'bcm-refused' });
    expect(store.state.boots.node003?.wanted ?? '').toBe('');
  });

  it('fails for a node that BCM does not know', async () => {
    const { host } = cmshHost(newStore());
    await expect(module.observe(host, { ...given, node: 'node099' } as never)).rejects.toMatchObject({
      code: 'bcm-refused',
      message: 'BCM on headnode has no node node099',
    });
  });
});
