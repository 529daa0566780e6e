// How the proof tells a member that takes no writes from one whose writes it cannot test.
import { describe, expect, test } from 'vitest';
import { AnswerLost, Failure, Unreachable } from '../../../src/core/failure.ts';
import type { Host } from '../../../src/core/host.ts';
import type { Measurement } from '../../../src/core/survey/checks.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import { OTHER_AUTHORITY } from '../../../src/memory-cluster/certificates.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { failed } from '../../../src/memory-cluster/commands/program.ts';
import type { Exit } from '../../../src/memory-cluster/model.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { ask, type Event, guard, outOfSpace, type Scene } from './in-memory.ts';

const writesEnd =
  (answer: () => Exit): Event =>
  cluster => {
    const findCommand = (argv: readonly string[]) => (argv.includes('del') ? answer : undefined);
    Object.assign(cluster, { platform: { ...cluster.platform, findCommand } });
  };

describe('a write through a member', () => {
  const rejected = (message: string) => () => failed(1, `Error: etcdserver: ${message}`);
  const throws = (error: Failure) => (): never => {
    throw error;
  };
  const hostIs = (presence: Unreachable['presence']) =>
    throws(new Unreachable('node001', 'no answer', undefined, presence));

  test.each<[string, () => Exit, Measurement['result'], true | undefined]>([
    ['has failed if etcd rejects it', rejected('too many requests'), 'failed', undefined],
    ['is untested if the user lacks the permission', rejected('permission denied'), 'untested', undefined],
    ['is untested if etcd requires a login', rejected('user name is empty'), 'untested', undefined],
    ['is untested if the host of etcdctl is lost', hostIs('unknown'), 'untested', undefined],
    ['is untested and late if the host of etcdctl is too busy', hostIs('busy'), 'untested', true],
    ['is untested and late if etcdctl itself hangs', throws(new Failure('timed-out', 'it hangs')), 'untested', true],
    ['is untested and late if its answer is lost', throws(new AnswerLost('node001', 'del', 'reset')), 'untested', true],
    ['has failed if etcd does not commit it in time', rejected('request timed out'), 'failed', undefined],
  ])('%s', async (_, answer, result, isLate) => {
    const scope = { connections: false, writesThrough: ['node003'] };
    const { value } = await ask({ events: [writesEnd(answer)] }, host =>
      guard.examine(host, host.cluster.access, scope),
    );
    const write = value?.find(({ kind }) => kind === 'write');
    expect([write?.subjects, write?.result, write?.isLate]).toEqual([['node003'], result, isLate]);
  });
});

describe('the quick round after a command on one host', () => {
  async function isConfirmed(scene: Scene, command: Event = () => undefined, on = 'node003'): Promise<boolean> {
    const question = async (host: Host, cluster: MemoryCluster) => {
      await guard.examine(host, host.cluster.access, { connections: true });
      await command(cluster);
      return await guard.quickRound?.(host, host.cluster.access, on);
    };
    return (await ask(scene, question)).value !== undefined;
  }
  const withoutRoom =
    (node: string): Event =>
    async cluster => {
      const machine = cluster.machine(node);
      setFlags(machine, { 'quota-backend-bytes': '1000' });
      machine.stop();
      machine.start();
      await cluster.pass(5);
    };
  const alarmEnds: Event = cluster => cluster.etcd.update(leadingServer(cluster), old => ({ ...old, fullIds: [] }));

  test.each(['node002', 'node003'])('confirms nothing if its member on %s has no room for a write', async node => {
    expect(await isConfirmed({ events: [withoutRoom(node)] }, undefined, node)).toBe(false);
  });

  test("confirms nothing if the command has replaced the member's authority by one that trusts no peer", async () => {
    const replacesAuthority: Event = cluster => {
      const { disk, etcdFlags } = cluster.machine('node003');
      const path = etcdFlags.get('peer-trusted-ca-file') ?? '';
      // The running etcd keeps the old authority, which the in-memory cluster takes from the backup.
      disk.move(path, `${path}.~1~`);
      disk.writeText(path, OTHER_AUTHORITY);
    };
    expect(await isConfirmed({ cluster: { platform: 'kubeadm' } })).toBe(true);
    expect(await isConfirmed({ cluster: { platform: 'kubeadm' } }, replacesAuthority)).toBe(false);
  });

  test('confirms its member although another one has no room', async () => {
    expect(await isConfirmed({ events: [withoutRoom('node002')] })).toBe(true);
  });

  test('does not confirm a reading with an alarm that has ended since', async () => {
    expect(await isConfirmed({ events: [outOfSpace] }, alarmEnds)).toBe(false);
  });

  test('confirms nothing if the command has moved the leadership', async () => {
    const leaderRestarts: Event = async cluster => {
      cluster.machine('node001').stop();
      await cluster.pass(5);
      cluster.machine('node001').start();
      await cluster.pass(5);
    };
    expect(await isConfirmed({}, leaderRestarts)).toBe(false);
  });
});
