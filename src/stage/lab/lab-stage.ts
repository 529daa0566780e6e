// Implements the `Stage` test driver on a practice cluster.
import type { PlatformName } from '../../core/cluster.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { type LabRecord, mustReadRecord } from '../../lab/record.ts';
import { flagsOf } from '../../memory-cluster/settings.ts';
import { until, untilServing } from '../by-hand.ts';
import { node as nodeNumber, type Stage } from '../stage.ts';
import { addressOf } from './by-hand.ts';
import { type LabDriver, succeeded } from './driver.ts';
import { kubeadmOnLab } from './kubeadm.ts';
import { bcmOnLab, type LabPlatform, systemdOnLab } from './lab-platforms.ts';
import { runPlaybook } from './runs.ts';

export interface LabStage extends Stage {
  readonly lab: LabDriver;
  /** Runs a script of bash that must succeed, and returns its output. */
  sh(host: string, script: string): Promise<string>;
  /** Returns the arguments and environment of the etcd process on a node. */
  launchOf(node: string): Promise<string>;
  /** Runs `quorate lab fault WORDS…`. */
  fault(...words: readonly string[]): Promise<void>;
}

export const LAB_PLATFORMS: readonly PlatformName[] = ['bcm', 'systemd', 'kubeadm'];

const DATA = '/var/lib/etcd';
const GOOD_VALUE = 'AAAABBBBCCCC';
export const SPOILT_VALUE = 'AAAABBBBCCCX';

async function platformOn(lab: LabDriver, record: LabRecord): Promise<LabPlatform> {
  if (record.kubeadm) return await kubeadmOnLab(lab, record);
  return record.systemd ? systemdOnLab(lab, record) : bcmOnLab(lab, record);
}

export async function labStage(lab: LabDriver): Promise<LabStage> {
  const record = await mustReadRecord(lab.paths, lab.name);
  const { setFlag, whileStopped, etcdctl, ...platform } = await platformOn(lab, record);
  const sh = (host: string, script: string): Promise<string> => lab.must(host, ['bash', '-c', script]);
  const fault = async (...words: readonly string[]): Promise<void> => void succeeded(await lab.lab('fault', ...words));
  /** Kills etcd on a node. Unlike the fault `kill-etcd`, this does not fail if etcd is not running. */
  const kill = (node: string): Promise<unknown> => lab.exec(node, ['pkill', '-KILL', '-x', 'etcd']);

  const stage: LabStage = {
    ...platform,
    lab,
    sh,
    fault,
    members: record.members,
    dataDirectory: () => DATA,
    unitFolder: () => '/etc/systemd/system',
    peerUrl: node => `https://${addressOf(node)}:${record.etcdPorts.peer}`,
    run: (playbook, inputs = {}, allow = []) =>
      runPlaybook(lab, [playbook, ...allow.flatMap(risk => ['--allow', risk]), '-e', JSON.stringify(inputs)]),
    exec: lab.exec,
    async writeFile(host, path, text) {
      await lab.must(host, ['sh', '-c', 'mkdir -p "$(dirname "$1")" && cat > "$1"', 'sh', path], text);
    },
    etcdctl: (node, words) => lab.exec(node, etcdctl(node, shellCommand(words))),
    launchOf: node => sh(node, 'pid=$(pgrep -ox etcd) && cd /proc/$pid && cat cmdline environ; true'),
    async settingsOf(node) {
      const argv = (await stage.launchOf(node)).split('\0');
      const variables = argv.flatMap(word => [...word.matchAll(/^(ETCD_\w+)=(.*)/gs)]);
      const launch = { argv, environment: new Map(variables.map(([, name = '', value = '']) => [name, value])) };
      const file = flagsOf(launch, { text: () => undefined }).get('config-file');
      const text = file && (await lab.must(node, ['cat', file]));
      return flagsOf(launch, { text: () => text });
    },
    startWriting: async () => void succeeded(await lab.lab('writer', 'start')),
    pause: lab.pause,
    settle: async () => {},
    takeAway: node => fault('power-off', node),
    bringBack: node => fault('power-on', node),
    setCut: (node, isCut) => fault(isCut ? 'cut' : 'heal', node),
    async configure(flag, value) {
      await setFlag(flag, value);
      for (const node of record.members)
        await until(stage, `${node} has --${flag}`, async () => (await stage.launchOf(node)).includes(`=${value}`));
      await untilServing(stage, record.members);
    },
    async damage(node, part) {
      const zero =
        'dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc status=none';
      const scripts = {
        log: `for f in ${DATA}/member/wal/*.wal; do head -c 4096 /dev/urandom > $f; done`,
        database: `pkill -STOP -x etcd; db=${DATA}/member/snap/db; ${zero}`,
      };
      await sh(node, scripts[part]);
      await kill(node);
    },
    async setFull(node, isFull) {
      await fault(isFull ? 'fill' : 'free', node);
      if (isFull) await kill(node);
    },
    async spoilValue(node) {
      succeeded(await stage.etcdctl(node, ['put', 'odd', GOOD_VALUE]));
      // etcd writes its database every 100 ms. The file keeps its owner.
      const spoil = `sed -i s/${GOOD_VALUE}/${SPOILT_VALUE}/g ${DATA}/member/snap/db`;
      await lab.pause(1);
      await whileStopped(node, spoil);
    },
    async fillHistory() {
      const put = etcdctl(nodeNumber(1), 'put filling');
      for (let i = 0; i < 20; i += 1)
        if ((await lab.exec(nodeNumber(1), put, 'x'.repeat(2 ** 20))).exitCode !== 0) return;
    },
    installLaterEtcd: async () => void succeeded(await lab.lab('install-etcd', '3.5')),
  };
  return stage;
}
