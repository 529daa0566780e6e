import type { KillPoint, SimulationFinding, SimulationReport } from '../../../core/simulation.ts';
import { maskWhere } from '../../journal/masking/mask-event.ts';

/** Masks the secrets in the report of a simulation. */
export function maskSimulation(report: SimulationReport, masked: <T>(data: T) => T): SimulationReport {
  const pointOf = (point: KillPoint): KillPoint =>
    point.where ? { ...point, where: maskWhere(point.where, masked) } : point;
  const findingOf = (finding: SimulationFinding): SimulationFinding => ({
    ...finding,
    message: masked(finding.message),
    ...(finding.hint === undefined ? {} : { hint: masked(finding.hint) }),
    killed: finding.killed.map(points => points.map(pointOf)),
  });
  return {
    ...report,
    asks: report.asks.map(pointOf),
    findings: report.findings.map(findingOf),
    anew: report.anew.map(findingOf),
  };
}
