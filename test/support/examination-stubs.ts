import { examinedPaths } from '../../src/facts/host/read-node-report.ts';
import { EXAMINE_NODE } from '../../src/host/scripts/examine-node.ts';
import { journalLine, wholeExamination } from '../../src/memory-cluster/commands/examine.ts';
import { parseSettings } from '../../src/platforms/systemd/read-settings.ts';
import { SETTINGS_COMMAND, settingsPrinted } from './settings-printed.ts';

/** Returns the stubs for the examination of a node. Certificates and keys are given in PEM. */
export function examinationStubs(o: {
  readonly atMs?: number;
  /** `NAME=VALUE` lines of its unit, in place of one that is loaded and has failed. */
  readonly unit?: readonly string[];
  /** More `NAME=VALUE` lines of its data directory, which is /var/lib/etcd. */
  readonly data?: readonly string[];
  /** Other directories with data: `DIRECTORY=HEX`, the beginning of the write-ahead log there. */
  readonly elsewhere?: string;
  /** `NAME=VALUE` lines of what etcd is started with. */
  readonly settings?: readonly string[];
  readonly certificate?: string;
  readonly authority?: string;
  readonly publicKey?: string;
  readonly peerCertificate?: string;
  /** The text of the last error in etcd's log. */
  readonly errors?: string;
}): Readonly<Record<string, string>> {
  const seconds = (o.atMs ?? 0) / 1000 + 1;
  const sections = {
    clock: `${seconds}.0\n1000.00 900.00`,
    unit: (o.unit ?? ['LoadState=loaded', 'ActiveState=failed', 'file=/etc/systemd/system/etcd.service']).join('\n'),
    data: ['directory=/var/lib/etcd', 'there=yes', ...(o.data ?? [])].join('\n'),
    elsewhere: o.elsewhere ?? '',
    ...(o.certificate === undefined ? {} : { 'server-certificate': o.certificate }),
    ...(o.peerCertificate === undefined
      ? {}
      : { 'peer-certificate': o.peerCertificate, 'peer-authority': o.authority }),
    ...(o.authority === undefined ? {} : { 'server-authority': o.authority }),
    ...(o.publicKey === undefined ? {} : { 'server-key': o.publicKey }),
    errors: o.errors === undefined ? '' : journalLine(seconds * 1000, `etcd[12]: ${o.errors}`),
  };
  const printed = wholeExamination(sections);
  const settings = settingsPrinted({ state: 'failed', flags: (o.settings ?? []).map(setting => `--${setting}`) });
  const parsed = parseSettings(settings);
  const paths = parsed ? examinedPaths(parsed) : [];
  return { [SETTINGS_COMMAND]: settings, [['sh -c', EXAMINE_NODE, 'examine', ...paths].join(' ')]: printed };
}
