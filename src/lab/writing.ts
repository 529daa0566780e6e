import { clientUrlOf, tlsOptions } from './client.ts';
import { headNodes, headOf } from './head-nodes.ts';
import { type Lab, mustRunIn, runIn } from './hosts.ts';
import { etcdBinDirectory } from './image/files.ts';
import { LabProblem } from './problem.ts';
import { type HostRecord, mayRunEtcd, nameOption } from './record.ts';
import type { CheckReport } from './writer/check.ts';
import type { WriteReport } from './writer/write.ts';

// The continuous writer runs as a systemd unit on the head node, so it outlives this process.

/**
 * Returns the writer's host. With two head nodes it is the initially passive one, so that the writer survives a failure
 * of the active one.
 */
function writingHost({ record }: Lab): HostRecord {
  return headNodes(record.hosts).at(-1) ?? headOf(record);
}

const unit = 'quorate-writer.service';
const directory = '/var/lib/quorate-writer';
/** The file on the head node that lists the acknowledged writes. */
export const WRITER_LOG = `${directory}/acknowledged`;
const reportFile = `${directory}/report.json`;
const program = ['/opt/quorate-node', '/opt/quorate/dist/writer.js'];

export async function startWriter(lab: Lab): Promise<string> {
  const head = writingHost(lab);
  if (await isWriting(lab))
    throw new LabProblem(
      'usage',
      'the client is already writing',
      `quorate lab writer stop${nameOption(lab.record.name)}`,
    );
  await mustRunIn(lab, head, ['sh', '-c', `rm -rf ${directory} && mkdir -m 700 ${directory}`]);
  // Each start uses its own key prefix, so that keys from an earlier start are not counted.
  const prefix = `quorate-writer-${lab.machine.nowMs()}`;
  await mustRunIn(lab, head, ['sh', '-c', `echo ${prefix} > ${directory}/prefix`]);
  await mustRunIn(lab, head, [
    'systemd-run',
    '--quiet',
    '--collect',
    `--unit=${unit}`,
    `--property=StandardOutput=file:${reportFile}`,
    ...program,
    'run',
    ...(await writerArguments(lab)),
  ]);
  const deadlineMs = lab.machine.nowMs() + 10_000;
  while ((await runIn(lab, head, ['test', '-s', WRITER_LOG])).exitCode !== 0) {
    if (lab.machine.nowMs() > deadlineMs || !(await isWriting(lab))) {
      throw new LabProblem(
        'failed',
        'no write of the client is acknowledged',
        `quorate lab exec${nameOption(lab.record.name)} ${head.name} -- journalctl --no-pager -u ${unit}`,
      );
    }
    await lab.machine.sleep(100);
  }
  return 'a client on the head node writes to etcd all the time';
}

/** Stops the writer and returns its report. Returns undefined if it died with its host; its log still exists then. */
export async function stopWriter(lab: Lab): Promise<WriteReport | undefined> {
  const head = writingHost(lab);
  await mustRunIn(lab, head, ['sh', '-c', `systemctl stop ${unit} 2>/dev/null || true`]);
  const text = await runIn(lab, head, ['cat', reportFile]);
  if (text.exitCode === 0 && text.stdout.trim() !== '') return JSON.parse(text.stdout);
  if ((await runIn(lab, head, ['test', '-s', WRITER_LOG])).exitCode === 0) return undefined;
  throw new LabProblem(
    'usage',
    'no client was started that writes',
    `quorate lab writer start${nameOption(lab.record.name)}`,
  );
}

/** Checks that each voter has all acknowledged writes. Call it after the writer has stopped. */
export async function checkWriter(lab: Lab): Promise<CheckReport> {
  const head = writingHost(lab);
  const result = await runIn(lab, head, [...program, 'check', ...(await writerArguments(lab))]);
  if (result.exitCode !== 0 && result.exitCode !== 4) {
    const status = `quorate lab exec${nameOption(lab.record.name)} ${head.name} -- quorate status`;
    throw new LabProblem('failed', `what was written could not be checked: ${result.stderr.trim()}`, status);
  }
  return JSON.parse(result.stdout);
}

export function formatWriteReport(report: WriteReport | undefined): string {
  if (report === undefined) return 'the client ended with its host, so the longest time without a write is not known';
  const { acknowledged, unknown, refused, seconds, longestGapMs, longestGapAt } = report;
  const others = [unknown > 0 && `${unknown} of unknown outcome`, refused > 0 && `${refused} refused`].filter(Boolean);
  return [
    `${acknowledged} writes acknowledged in ${seconds} s${others.length === 0 ? '' : ` (besides ${others.join(', ')})`}`,
    `longest time without one: ${(longestGapMs / 1000).toFixed(2)} s, at ${longestGapAt}`,
  ].join('\n');
}

export function formatCheckReport(report: CheckReport): string {
  const { lost, examples, voters, revision, hashesEqual } = report;
  return [
    lost === 0 ? 'none of them lost' : `LOST: ${lost} of them, such as ${examples.join(', ')}`,
    `contents of ${voters.join(', ')} at revision ${revision}: ${hashesEqual ? 'equal' : 'DIFFERENT'}`,
  ].join('\n');
}

async function isWriting(lab: Lab): Promise<boolean> {
  return (await runIn(lab, writingHost(lab), ['systemctl', 'is-active', unit])).exitCode === 0;
}

async function writerArguments(lab: Lab): Promise<string[]> {
  const prefix = await mustRunIn(lab, writingHost(lab), ['cat', `${directory}/prefix`]);
  const nodes = lab.record.hosts.filter(host => mayRunEtcd(lab.record, host));
  const endpoints = nodes.map(host => clientUrlOf(lab.record, host));
  const etcdctl = `${etcdBinDirectory(lab.record.etcdVersion)}/etcdctl`;
  const cluster = ['--endpoints', endpoints.join(','), ...tlsOptions(lab.record, writingHost(lab))];
  return [...cluster, '--log', WRITER_LOG, '--prefix', prefix.trim(), '--etcdctl', etcdctl];
}
