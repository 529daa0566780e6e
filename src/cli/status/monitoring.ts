// Formats the report of `quorate status` for Prometheus and Nagios.
import type { StatusReport } from '../../diagnosis/report.ts';
import { oneLine } from '../output/text/format.ts';

type Labels = Readonly<Record<string, string>>;
type Sample = readonly [value: number | boolean | undefined, labels?: Labels];

interface Gauge {
  readonly help: string;
  /** Returns the gauge's samples. Samples with an unknown value are omitted from the output. */
  samples(report: StatusReport, nowMs: number): readonly Sample[];
}

const SERVICES: readonly StatusReport['impact']['service'][] = ['read-write', 'read-only', 'down', 'unknown'];
const OUTCOMES: readonly StatusReport['checks'][number]['outcome'][] = ['passed', 'failed', 'incomplete'];

const memberLabels = ({ id, node, name }: StatusReport['members'][number]): Labels => ({ id, node: node ?? name });

const GAUGES: Readonly<Record<string, Gauge>> = {
  last_check_timestamp_seconds: {
    help: 'The time at which quorate status made this report.',
    samples: (_, nowMs) => [[Math.round(nowMs / 1000)]],
  },
  service: {
    help: '1 for the kind of service that clients get.',
    samples: ({ impact }) => SERVICES.map(state => [impact.service === state, { state }]),
  },
  fault_tolerance: {
    help: 'The number of voters that may still fail.',
    samples: ({ faultTolerance }) => [[faultTolerance]],
  },
  voters: { help: 'Members that vote.', samples: ({ quorumStatus }) => [[quorumStatus?.voters]] },
  member_healthy: {
    help: '1 if the member serves clients.',
    samples: ({ members }) => members.map(member => [member.health === 'healthy', memberLabels(member)]),
  },
  certificate_expiry_timestamp_seconds: {
    help: 'The day on which the first certificate of the member expires.',
    samples: ({ members }, nowMs) =>
      members.map(({ certificateDaysLeft: days, ...member }) => [
        days === undefined ? undefined : Math.round(nowMs / 1000) + days * 86_400,
        memberLabels(member),
      ]),
  },
  backup_timestamp_seconds: {
    help: 'The time at which the newest usable snapshot was taken.',
    samples: ({ backup }) => [[backup && Math.round(backup.takenMs / 1000)]],
  },
  findings: {
    help: 'The number of findings of each kind.',
    samples: ({ causes }) =>
      [...Map.groupBy(causes, ({ kind }) => kind)].map(([kind, found]) => [
        found.length,
        { kind, severity: found[0]?.severity ?? '' },
      ]),
  },
  check: {
    help: '1 for the outcome of a check.',
    samples: ({ checks }) =>
      checks.flatMap(check =>
        OUTCOMES.map((outcome): Sample => [check.outcome === outcome, { check: check.name, outcome }]),
      ),
  },
};

const escaped = (value: string): string => value.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n');

/** Renders the report in the Prometheus text format, for the textfile collector of node_exporter. */
export function prometheusText(report: StatusReport, nowMs: number): string {
  const families = Object.entries(GAUGES).flatMap(([suffix, { help, samples }]) => {
    const name = `quorate_${suffix}`;
    const lines = samples(report, nowMs).flatMap(([value, labels]) => {
      const pairs = Object.entries({ etcd_cluster: report.cluster, ...labels }).map(
        ([key, text]) => `${key}="${escaped(text)}"`,
      );
      return value === undefined ? [] : [`${name}{${pairs.join(',')}} ${Number(value)}`];
    });
    return lines.length === 0 ? [] : [`# HELP ${name} ${help}`, `# TYPE ${name} gauge`, ...lines];
  });
  return `${families.join('\n')}\n`;
}

const NAGIOS_CODES = { OK: 0, WARNING: 1, CRITICAL: 2, UNKNOWN: 3 } as const;

export interface NagiosResult {
  readonly line: string;
  readonly code: number;
}

/** Builds the Nagios line and exit code. A `|` in the text is replaced, because it would start the performance data. */
export function nagiosResult(state: keyof typeof NAGIOS_CODES, text: string, performance = ''): NagiosResult {
  const line = `ETCD ${state} - ${oneLine(text).replaceAll('|', '/')}${performance && ` | ${performance}`}\n`;
  return { line, code: NAGIOS_CODES[state] };
}

/** `warning` is about quorate's own set-up, and is reported if the cluster has no finding. */
export function nagiosReport(report: StatusReport, warning?: string): NagiosResult {
  const { impact, causes, advice, quorumStatus, faultTolerance } = report;
  const performance =
    quorumStatus && `voters=${quorumStatus.voters} healthy=${quorumStatus.healthy} fault_tolerance=${faultTolerance}`;
  const error = causes.find(({ severity }) => severity === 'error');
  const worst = error ?? causes[0];
  if (!worst) return nagiosResult(warning ? 'WARNING' : 'OK', warning ?? advice.reason, performance);
  const text = `${impact.text}; ${worst.text}${causes.length > 1 ? ` (and ${causes.length - 1} more)` : ''}`;
  if (impact.service === 'unknown') return nagiosResult('UNKNOWN', text, performance);
  return nagiosResult(error || impact.service === 'down' ? 'CRITICAL' : 'WARNING', text, performance);
}
