import type { FindingKind } from '../../../src/diagnosis/finding.ts';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import { parseNodeList } from '../../../src/host/node-list.ts';
import { ETCD_MANIFEST } from '../../../src/host/scripts/static-pod.ts';
import { mayRunEtcd, mustReadRecord } from '../../../src/lab/record.ts';
import { cleanLines } from '../../../src/platforms/bcm/output.ts';
import { cmsh, overlayOf } from '../../../src/stage/lab/by-hand.ts';
import type { LabDriver } from '../../../src/stage/lab/driver.ts';
import {
  type LabStage as BasicLabStage,
  labStage as basicStage,
  SPOILT_VALUE,
} from '../../../src/stage/lab/lab-stage.ts';
import type { Inputs, RunOutcome } from '../../../src/stage/stage.ts';
import type { ConfiguredNodes, Stage } from './stage.ts';

export type LabStage = BasicLabStage & Stage;

/** These findings depend on the load of the machine that runs the test. */
const LATENCY: readonly FindingKind[] = ['processor-short', 'disk-slow', 'peers-slow'];

/** Returns the words that follow `quorate run`. */
export function wordsOf(playbook: string, inputs: Inputs = {}, allow: readonly string[] = []): readonly string[] {
  const given = Object.entries(inputs).flatMap(([name, value]) => ['-e', `${name}=${value}`]);
  return [playbook, ...given, ...allow.flatMap(risk => ['--allow', risk])];
}

async function statusOf(lab: LabDriver): Promise<StatusReport> {
  const { stdout, stderr } = await lab.exec('headnode', ['quorate', 'status', '--json']);
  if (stdout === '') throw new Error(`status gives no report: ${stderr}`);
  return JSON.parse(stdout);
}

/**
 * Runs a suggested command in a login shell on the head node. A run also gets `--yes`, and the driver may add inputs
 * that shorten its health checks.
 */
async function type(lab: LabDriver, command: string): Promise<RunOutcome> {
  const run = /^quorate run (.*)$/.exec(command)?.[1];
  const words = run === undefined ? command : `quorate run ${lab.runWords(run.split(' ')).join(' ')}`;
  const line = /^quorate (run|resume) /.test(command) ? `${words} --yes` : words;
  const { exitCode, stdout, stderr } = await lab.exec('headnode', ['bash', '--login', '-c', line]);
  return { exitCode, said: exitCode === 0 ? '' : `${stdout}${stderr}` };
}

/** Returns the nodes of the two overlays. An overlay that does not exist has none. */
export async function overlays(lab: LabDriver): Promise<{ readonly members: string[]; readonly learners: string[] }> {
  const nodesIn = async (overlay: string) => {
    const lines = cleanLines(await cmsh(lab, `configurationoverlay; use ${overlay}; get nodes`));
    return parseNodeList(lines.filter(line => /^(head)?node/.test(line)).join(' ')).nodes.toSorted();
  };
  const overlay = await overlayOf(lab);
  return { members: await nodesIn(overlay), learners: await nodesIn(`${overlay}-learners`) };
}

/** Returns the connected nodes on which the command succeeds. */
async function configuredWhere(lab: LabDriver, argv: readonly string[]): Promise<ConfiguredNodes> {
  const record = await mustReadRecord(lab.paths, lab.name);
  const nodes = record.hosts.filter(host => mayRunEtcd(record, host) && !host.cut).map(({ name }) => name);
  const answers = await Promise.all(nodes.map(node => lab.exec(node, argv)));
  return { members: nodes.filter((_, i) => answers[i]?.exitCode === 0), learners: [] };
}

export async function labStage(lab: LabDriver): Promise<LabStage> {
  const stage = await basicStage(lab);
  return {
    ...stage,
    // The other findings describe the last minutes, or only ask for a first snapshot.
    noise: [...LATENCY, 'etcd-unsteady', 'leader-unstable', 'backup-missing'],
    status: () => statusOf(lab),
    type: command => type(lab, command),
    configured() {
      if (stage.platform === 'bcm') return overlays(lab);
      const check = stage.platform === 'kubeadm' ? ['test', '-e', ETCD_MANIFEST] : ['systemctl', 'is-enabled', 'etcd'];
      return configuredWhere(lab, check);
    },
    async compareData(advice) {
      const [compare = 'true'] = /diff -a <\(.*\)(?=\. Then)/.exec(advice) ?? [];
      const { stdout } = await lab.exec('headnode', ['bash', '--login', '-c', `module load etcd; ${compare}`]);
      if (!stdout.includes(SPOILT_VALUE)) throw new Error(`${compare} shows: ${stdout}`);
    },
    async checkWrites() {
      // Ignore the exit status, which is 4 if writes were lost.
      const { stdout, stderr } = await lab.lab('writer', 'check', '--json');
      if (stdout === '') throw new Error(stderr);
      return JSON.parse(stdout);
    },
  };
}
