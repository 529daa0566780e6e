// Detects tasks that target the wrong node, or the wrong address of a node.
import type { Json } from '../../core/value.ts';
import { sameUrl } from '../../etcd/model/cluster.ts';
import { textIfKnown } from '../../language/analysis/occurrences/static-values.ts';
import { sameText, withExpressions } from '../task-effects.ts';
import { advice, type Findings } from './findings.ts';
import { mayBeSame } from './nodes.ts';
import { isChange, nodesOf, type ProcedureStep } from './steps.ts';

const ON_HOST: readonly ProcedureStep['kind'][] = [
  'stop',
  'start',
  'restart',
  'wipe',
  'copy',
  'restore',
  'await-active',
  'await-inactive',
];

/**
 * True for a step that lands on the head node because `delegate_to` is missing, while the playbook is about other
 * nodes.
 */
export function lacksDelegation(step: ProcedureStep, steps: readonly ProcedureStep[]): boolean {
  const isImplicit = (one: ProcedureStep): boolean =>
    ON_HOST.includes(one.kind) && !one.at.task.delegateTo && nodesOf(one).every(({ name }) => name === 'headnode');
  if (!isImplicit(step)) return false;
  const named = steps.filter(other => !isImplicit(other)).flatMap(nodesOf);
  return named.length > 0 && !named.some(({ name }) => name === 'headnode');
}

export function* checkAddresses(steps: readonly ProcedureStep[], mayBeBcm: boolean): Findings {
  const reported = new Set<Json | undefined>();
  for (const step of steps) {
    yield* checkHost(step, steps);
    const problem = peerUrlProblem(step, steps, mayBeBcm);
    if (problem === undefined || reported.has(urlOf(step))) continue;
    reported.add(urlOf(step));
    const hint = advice(
      'take the URL from `etcd_site`, whose `peer_urls` has that of each node',
      'add-member',
      nodesOf(step)[0],
    );
    yield { code: 'wrong-peer-url', occurrence: step.at, message: problem, hint };
  }
}

function* checkHost(step: ProcedureStep, steps: readonly ProcedureStep[]): Findings {
  const found = { code: 'wrong-node', occurrence: step.at } as const;
  const changed = steps
    .filter(({ kind }) => ['membership', 'commit', 'stop', 'start', 'restart'].includes(kind))
    .flatMap(nodesOf);
  if (lacksDelegation(step, steps)) {
    const meant = steps.flatMap(nodesOf).find(({ name }) => name !== 'headnode');
    yield {
      ...found,
      message: 'this task runs on the head node, not on the node of the member',
      hint: `add \`delegate_to: ${JSON.stringify(meant?.label)}\``,
    };
    return;
  }
  if (!ON_HOST.includes(step.kind) && step.kind !== 'await-learner') return;
  const [node] = nodesOf(step);
  if (
    !node ||
    ['stop', 'start', 'restart'].includes(step.kind) ||
    changed.some(other => other === node || mayBeSame(node, other))
  )
    return;
  // Checking other nodes as well is fine.
  const isCovered = steps.some(other => other.kind === step.kind && nodesOf(other).some(one => changed.includes(one)));
  const [meant] = changed;
  if (!meant || isCovered) return;
  yield {
    ...found,
    node,
    message: `this task is about ${node.label}, but the playbook changes ${meant.label}`,
    hint: `name ${meant.label} here`,
  };
}

function urlOf(step: ProcedureStep): Json | undefined {
  return (step.kind === 'membership' ? step.risk.member.peerUrl : undefined) ?? step.at.params.peer_url;
}

function peerUrlProblem(step: ProcedureStep, steps: readonly ProcedureStep[], mayBeBcm: boolean): string | undefined {
  const url = urlOf(step);
  const [node] = nodesOf(step);
  if (typeof url !== 'string' || !node) return undefined;
  const shown = withExpressions(url);
  const isSet = isChange(step, 'add-learner', 'add-voter', 'update');
  if (isSet) {
    const problem = problemOfUrl(url, step, mayBeBcm);
    if (problem !== undefined) return `${shown} ${problem}`;
  }
  // A removal frees the URL, and a member that is added again or updated may get another one.
  const earlier = steps.slice(0, steps.indexOf(step));
  const since = earlier.slice(earlier.findLastIndex(other => isChange(other, 'remove', 'update')) + 1);
  for (const other of since.filter(one => isChange(one, 'add-learner'))) {
    const [added] = nodesOf(other);
    const [one, another] = [textIfKnown(url), textIfKnown(urlOf(other))];
    if (!added || one === undefined || another === undefined || isChange(step, 'update')) continue;
    if (added === node && !sameUrl(one, another)) return `${node.label} was added at ${another}, not at ${shown}`;
    if (sameText(added.name, node.name) === 'different' && sameUrl(one, another))
      return `${shown} already belongs to ${added.label}`;
  }
  return undefined;
}

function problemOfUrl(url: string, step: ProcedureStep, mayBeBcm: boolean): string | undefined {
  const [, scheme, host = '', port] = /^(https?):\/\/(.+?)(?::(\d+))?\/?$/u.exec(url) ?? [];
  if (port === '2379') return 'has the port for clients; members reach each other on port 2380';
  if (scheme === undefined) return undefined;
  if (port === undefined && textIfKnown(host.slice(-1))) return 'has no port; members reach each other on port 2380';
  // If `endpoints` is set, the cluster is not managed by BCM and may be a test cluster.
  if (step.at.params.endpoints !== undefined) return undefined;
  if (scheme === 'http') return mayBeBcm ? 'is without TLS, but members under BCM use https' : undefined;
  if (/^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1?\])$/.test(host))
    return 'is not an address at which other members can reach the node';
  const [name = ''] = nodesOf(step).map(node => textIfKnown(node.name) ?? '');
  const [short = ''] = host.split('.');
  const unnumbered = (text: string): string => text.replace(/(?<!\d)\d+$/, '0');
  return short !== name && unnumbered(short) === unnumbered(name)
    ? `is the address of ${short}, not of ${name}`
    : undefined;
}
