// Between two commands, one quick round proves a member if nothing has changed. Anything else gets the full proof.
import { describe, expect, test } from 'vitest';
import { nameOfScript } from '../../../src/host/scripts/named-script.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { announceLearner, memberOn } from '../../support/changes-by-hand.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { type HiddenEffects, TUNE, tunePlaybook, withHiddenEffects } from './hidden-effects.ts';

type SideEffect = (cluster: MemoryCluster, effects: HiddenEffects) => void;

/** Returns `quick`, `full` or `quick, full` for the proof after each script. The first script has the side effect. */
async function proofsOf(cluster: MemoryCluster, playbook: string, sideEffect?: SideEffect): Promise<string[]> {
  const effects = withHiddenEffects(cluster);
  const proofs: Set<string>[] = [];
  const at: AtMoment = moment => {
    const [program, , text = '', , url = ''] = 'job' in moment ? moment.job.argv : [];
    if (program === TUNE && proofs.length === 0) sideEffect?.(cluster, effects);
    if (program === TUNE) proofs.push(new Set());
    const script = nameOfScript(text);
    if (script === 'follow-paths' || script === 'cluster-look')
      proofs.at(-1)?.add(url.includes('#') ? 'quick' : 'full');
    return undefined;
  };
  await runOn(cluster, playbook, {}, { at });
  return proofs.map(kinds => [...kinds].join(', '));
}

const SIDE_EFFECTS: Readonly<Record<string, SideEffect>> = {
  'restarts its member': cluster => {
    cluster.machine('node001').stop();
    cluster.machine('node001').start();
  },
  'leaves its member no room': (_, effects) => effects.apply('node001', 'tiny-quota'),
  'stops another member': (_, effects) => effects.apply('node003', 'stops'),
  'turns another host off': cluster => takeAway(cluster, 'node003'),
  'adds a learner': cluster => announceLearner(cluster, 'node004'),
  'moves the leadership': cluster => cluster.etcd.moveLeader(leadingServer(cluster), memberOn(cluster, 'node003').id),
  'raises an alarm': cluster =>
    cluster.etcd.update(leadingServer(cluster), old => ({ ...old, fullIds: [memberOn(cluster, 'node003').id] })),
};

describe.each(MACHINES)('on %s', platform => {
  const three = () => memoryCluster({ platform, voters: 3 });

  test('a harmless command is followed only by the quick check, but the last one by the full check', async () => {
    expect(await proofsOf(await three(), tunePlaybook('harmless'))).toEqual(['quick', 'quick', 'full']);
  });

  test.each(Object.entries(SIDE_EFFECTS))('a command that %s is followed by the full check', async (_, sideEffect) => {
    const [first] = await proofsOf(await three(), tunePlaybook('harmless'), sideEffect);
    expect(first).toBe('quick, full');
  });
});

describe('with any platform', () => {
  const five = () => memoryCluster({ platform: 'systemd', voters: 5 });

  test("a command that changes its member's settings is followed by the full check, and the next command is not", async () => {
    const proofs = await proofsOf(await five(), tunePlaybook('harmless'), cluster => {
      const { disk } = cluster.machine('node001');
      disk.makeDirectory('/etc/systemd/system/etcd.service.d', 0o755);
      disk.writeText('/etc/systemd/system/etcd.service.d/tune.conf', '[Service]\nEnvironment=ETCD_SNAPSHOT_COUNT=5\n');
    });
    expect(proofs.slice(0, 2)).toEqual(['quick, full', 'quick']);
  });

  test('a member that the run has restarted gets the full check, even if a command came last', async () => {
    const playbook = `
- hosts: node002
  tasks: [{ systemd_service: { name: etcd, state: restarted } }, { command: ${TUNE} harmless }]
- hosts: node003
  tasks: [{ command: ${TUNE} harmless }]
`;
    expect(await proofsOf(await five(), playbook)).toEqual(['full', 'full']);
  });

  test('a run stops using the quick check after three inconclusive ones in a row', async () => {
    const proofs = await proofsOf(await five(), tunePlaybook('harmless'), (_, effects) => {
      effects.hasCurl = false;
    });
    expect(proofs).toEqual(['quick, full', 'quick, full', 'quick, full', 'full', 'full']);
  });
});
