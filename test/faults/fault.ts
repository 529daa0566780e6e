// The form of a row in the catalogue of faults, and the helpers that its files share.
import type { FindingKind } from '../../src/diagnosis/finding.ts';
import type { LabStage } from '../support/stage/lab-stage.ts';
import type { Fault } from './on-any-stage.ts';

const THREE = ['--nodes', '4', '--members', '3'];

/** The practice clusters on which faults are staged, with the options of `quorate lab up`. */
export const SITES = {
  'BCM 9': THREE,
  'BCM 11': [...THREE, '--bcm', '11', '--etcd', '3.5'],
  'one member': ['--nodes', '3', '--members', '1'],
  systemd: [...THREE, '--platform', 'systemd', '--etcd', '3.5'],
  'systemd alone': ['--nodes', '1', '--members', '1', '--platform', 'systemd'],
  kubeadm: [...THREE, '--platform', 'kubeadm'],
} as const;

export type Site = keyof typeof SITES;

/** A fault that may need real hosts. If it expects neither `advice` nor `steps`, it is only recorded. */
export interface LabFault extends Omit<Fault<LabStage>, 'advice'> {
  /** The practice cluster on which it is staged. catalogue.ts chooses it for the faults of a member. */
  readonly site?: Site;
  /** Matches the first screen of `quorate status`. */
  readonly says?: RegExp;
  /** Matches the steps to health, one on each line, followed by the reasons for the repairs by hand. */
  readonly advice?: RegExp;
  /** Matches those steps alone. */
  readonly steps?: RegExp;
  /** A warning that the way of staging the fault causes. It stays after the repair. */
  readonly leaves?: FindingKind;
  /** The nodes of the voters at the end, if it matters which they are. */
  readonly voters?: readonly string[];
  /** True if `status` need not find anything. */
  readonly isHealthy?: true;
}

export type LabFaults = Readonly<Record<string, LabFault>>;

export const UNIT = '/etc/systemd/system/etcd.service';
/** No recording may contain it. */
export const PASSWORD = 'Quince-4711';

export const dropIn = (stage: LabStage, node: string, name: string, line: string): Promise<string> =>
  stage.sh(
    node,
    `mkdir -p ${UNIT}.d; printf '[Service]\\n${line}\\n' > ${UNIT}.d/${name}.conf; systemctl daemon-reload`,
  );

export const removeDropIns = (stage: LabStage, node: string): Promise<string> =>
  stage.sh(node, `rm -r ${UNIT}.d; systemctl daemon-reload`);

/** Writes bytes into the newest segment of the log, `back` bytes before its end, while etcd is suspended. */
export const overwriteLog = (back: number, bytes: string): string => `systemctl kill -s STOP etcd; python3 -c '
import glob
log = open(max(glob.glob("/var/lib/etcd/member/wal/*.wal")), "r+b")
end = len(log.read().rstrip(b"\\0"))
log.seek(end - ${back})
log.write(${bytes})'`;
