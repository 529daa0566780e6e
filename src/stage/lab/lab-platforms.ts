// The manual steps on the practice cluster that differ by platform.
import type { LabRecord } from '../../lab/record.ts';
import { etcdClusterOf } from '../../lab/site/traits.ts';
import { certificateOf } from '../../lab/systemd/installation.ts';
import { until } from '../by-hand.ts';
import type { Stage } from '../stage.ts';
import { cmsh, isActive, replaceDisk, startLearnerByHand } from './by-hand.ts';
import { etcdctlArgv, etcdctlArgvFor, type LabDriver, succeeded } from './driver.ts';
import { runTasks } from './runs.ts';

type Administration = Pick<
  Stage,
  'stop' | 'retire' | 'enlist' | 'startLearner' | 'loseData' | 'spoilCertificate' | 'breakApiServer'
>;

export interface LabPlatform extends Administration, Pick<Stage, 'platform' | 'backupDirectory'> {
  /** Returns the command that runs etcdctl on `node` against the local member. */
  etcdctl(node: string, words: string): readonly string[];
  /** Sets a flag on all members and triggers their restart, without waiting for it. */
  setFlag(flag: string, value: string): Promise<unknown>;
  /** Stops etcd on the node, runs a script there, and starts etcd again. */
  whileStopped(node: string, script: string): Promise<unknown>;
}

const BCM_CERTIFICATES = '/cm/local/apps/etcd/var/etc';

/** Stops etcd on the nodes, and waits until BCM has given up restarting it. */
export async function stopForGood(lab: LabDriver, nodes: readonly string[]): Promise<void> {
  await whileBcmGivesUp(lab, async () => {
    await Promise.all(nodes.map(node => lab.must(node, ['systemctl', 'stop', 'etcd'])));
    await until(lab, 'CMDaemon has given up', async () => {
      const events = await cmsh(lab, 'events 20');
      return nodes.every(node => events.includes(`${node}: Service etcd died`));
    });
  });
}

async function whileBcmGivesUp(lab: LabDriver, work: () => Promise<unknown>): Promise<void> {
  succeeded(await lab.lab('fault', 'cmdaemon', 'givesUp=true'));
  await work();
  succeeded(await lab.lab('fault', 'cmdaemon', 'givesUp=false'));
}

const whileUnitIsStopped = (lab: LabDriver, node: string, script: string): Promise<string> =>
  lab.must(node, ['sh', '-c', `systemctl stop etcd; ${script}; systemctl start etcd`]);

async function installWrongCertificate(
  lab: LabDriver,
  node: string,
  { cert, key }: { readonly cert: string; readonly key: string },
): Promise<void> {
  const request = 'openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=wrong';
  await lab.must(node, ['sh', '-ec', `${request} -keyout ${key} -out ${cert}; systemctl restart --no-block etcd`]);
}

async function breakHeadApiServer(lab: LabDriver, how: 'hangs' | 'stopped'): Promise<void> {
  const command = how === 'hangs' ? ['pkill', '-STOP', '-x'] : ['systemctl', 'stop'];
  await lab.must('headnode', [...command, 'kube-apiserver']);
}

export function bcmOnLab(lab: LabDriver, { site, members }: LabRecord): LabPlatform {
  const inOverlay = (commands: string): Promise<string> =>
    cmsh(lab, `configurationoverlay; use ${etcdClusterOf(site)}-etcd; ${commands}; commit`);
  return {
    platform: 'bcm',
    backupDirectory: '/cm/shared/backup/etcd',
    etcdctl: (_, words) => etcdctlArgv(words),
    breakApiServer: how => breakHeadApiServer(lab, how),
    spoilCertificate: node =>
      installWrongCertificate(lab, node, {
        cert: `${BCM_CERTIFICATES}/member.pem`,
        key: `${BCM_CERTIFICATES}/member.key`,
      }),
    setFlag: (flag, value) => inOverlay(`roles; use etcd::host; append options "--${flag}=${value}"`),
    whileStopped: (node, script) => whileBcmGivesUp(lab, () => whileUnitIsStopped(lab, node, script)),
    stop: (...nodes) => stopForGood(lab, nodes),
    async retire(node) {
      await inOverlay(`removefrom nodes ${node}`);
      await until(lab, `${node} is stopped`, async () => !(await isActive(lab, node)));
    },
    enlist: async node => void (await inOverlay(`append nodes ${node}`)),
    startLearner: node => startLearnerByHand(lab, node, members),
    loseData: node => replaceDisk(lab, node),
  };
}

/** Returns the manual steps for a systemd lab whose etcd is configured through environment variables. */
export function systemdOnLab(lab: LabDriver, record: LabRecord): LabPlatform {
  const sh = async (node: string, script: string): Promise<void> => void (await lab.must(node, ['sh', '-ec', script]));
  return {
    platform: 'systemd',
    backupDirectory: '/var/backups/etcd',
    etcdctl: (node, words) => etcdctlArgvFor(record, node, words),
    breakApiServer: how => breakHeadApiServer(lab, how),
    spoilCertificate: node => installWrongCertificate(lab, node, certificateOf('member', node)),
    setFlag(flag, value) {
      const variable = `ETCD_${flag.toUpperCase().replaceAll('-', '_')}=${value}`;
      const script = `echo ${variable} >> /etc/etcd.env; systemctl restart --no-block etcd`;
      return Promise.all(record.members.map(node => sh(node, script)));
    },
    whileStopped: (node, script) => whileUnitIsStopped(lab, node, script),
    stop: async (...stopped) => void (await Promise.all(stopped.map(node => sh(node, 'systemctl stop etcd')))),
    retire: node => sh(node, 'systemctl disable --now etcd'),
    enlist: node => sh(node, 'systemctl enable --now --no-block etcd'),
    async startLearner(node) {
      const modules = ['etcd_issue_certificates: {}', 'etcd_unit: { joins: true, started: true }'];
      const { exitCode, said } = await runTasks(
        lab,
        modules.map(module => `{ ${module}, delegate_to: ${node} }`),
      );
      if (exitCode !== 0) throw new Error(`the learner on ${node} was not started: ${said}`);
      await until(lab, `${node} runs`, () => isActive(lab, node));
    },
    loseData: node => sh(node, 'systemctl stop etcd; rm -rf /var/lib/etcd/member; systemctl start --no-block etcd'),
  };
}
