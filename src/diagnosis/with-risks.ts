import { problemsOf } from '../etcd/model/problems.ts';
import type { Explanation } from './advice.ts';
import type { Situation } from './situation.ts';

/**
 * Completes a command that stops healthy voters under `--allow`. The guard also refuses that for an alarm and for a member of
 * another cluster, and each risk needs its own `--allow`.
 */
export function withAllRisks(explained: Explanation, { cluster }: Situation): Explanation {
  const { command } = explained;
  if (!cluster || !command?.includes(' --allow ')) return explained;
  const kinds = new Set(problemsOf(cluster).map(({ kind }) => kind));
  const risks = [...kinds].filter(kind => kind === 'alarm' || kind === 'wrong-cluster');
  return { ...explained, command: [command, ...risks.map(risk => `--allow ${risk}`)].join(' ') };
}
