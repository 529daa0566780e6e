// Extends the guard of etcd to the API servers of Kubernetes, which often run on the members' nodes.

import { seeStatus } from '../../core/commands/choice.ts';
import { callerOn } from '../../core/commands/next-command.ts';
import { type Guard, refusalsOf, refusedVerdict, type Verdict } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import type { ApiServerReading } from '../../core/survey/checks.ts';
import { wait } from '../../host/wait.ts';
import { confirmPlatform, findApiHosts } from '../describe.ts';
import { platformOf } from '../registry.ts';
import { howToRebuild, isStoppedOnPurpose, readApiServers } from './serving.ts';

/** How long the API servers may need to reconnect after an earlier step has stopped or restarted members. */
const RECONNECT_MS = 60_000;
const POLL_MS = 2000;

export function withApiServers(guard: Guard): Guard {
  return {
    ...guard,
    async judge(risk, context) {
      const [node] = risk.kind === 'service' && risk.reinstalls ? risk.hosts : [];
      if (node === undefined) return await guard.judge(risk, context);
      // This may wait, so it comes first, and the verdict on the members is fresh.
      const losses = await readLosses(context.probe, node);
      const judgement = await guard.judge(risk, context);
      return { ...judgement, verdict: withLosses(judgement.verdict, losses, context.probe) };
    },
    apiServers: { findHosts: findApiHosts, read: readApiServers, isStoppedOnPurpose, howToRebuild },
  };
}

/** Everything besides etcd that the reinstallation of a node takes down. */
interface Losses {
  readonly node: string;
  /** Undefined if they cannot be read. */
  readonly roles: readonly string[] | undefined;
  readonly apiServer: ApiServerReading['state'];
  /** The other hosts whose API server is ready. */
  readonly remaining: readonly string[];
}

async function readLosses(probe: Probe, node: string): Promise<Losses> {
  const platform = platformOf(await confirmPlatform(probe, probe.cluster));
  const [roles, hosts] = await Promise.all([platform.readOtherRoles?.(probe, node), findApiHosts(probe)]);
  const otherHosts = hosts.filter(host => host !== node);
  const { reading } = await wait(probe, {
    everyMs: POLL_MS,
    limit: { ms: probe.check ? 0 : RECONNECT_MS },
    hosts: [],
    async read() {
      const [own] = await readApiServers(probe, [node]);
      const apiServer = own?.state ?? 'unknown';
      const others = apiServer === 'missing' ? [] : await readApiServers(probe, otherHosts);
      const remaining = others.filter(({ state }) => state === 'ready').map(({ host }) => host);
      const mayRecover = remaining.length === 0 && others.some(({ state }) => state === 'not-ready');
      return { apiServer, remaining, mayRecover };
    },
    whyWait: ({ mayRecover }) => (mayRecover ? { progress: { text: 'no other API server is ready yet' } } : undefined),
  });
  return { node, roles, ...reading };
}

function withLosses(verdict: Verdict, losses: Losses, probe: Probe): Verdict {
  const { node, apiServer, remaining } = losses;
  const clauses = [describeApiServer(losses), describeRoles(losses)].filter(clause => clause !== undefined);
  const mayBeLast = remaining.length === 0 && (apiServer === 'ready' || apiServer === 'unknown');
  if (!mayBeLast) return { ...verdict, reason: [verdict.reason, ...clauses].join('; ') };
  const refusal = {
    name: 'last-api-server',
    reason: clauses.join('; '),
    note: `first make an API server ready on another node than ${node}`,
    choices: [seeStatus('To see their state')],
  };
  return refusedVerdict(verdict, [refusal, ...refusalsOf(verdict)], callerOn(probe));
}

function describeApiServer({ node, apiServer, remaining }: Losses): string | undefined {
  if (apiServer === 'missing') return undefined;
  const which = apiServer === 'unreachable' || apiServer === 'unknown' ? 'any' : 'the';
  const others = remaining.length > 0 ? `Kubernetes then relies on ${remaining.join(', ')}` : 'no other one is ready';
  return `the installation wipes ${which} API server of Kubernetes on ${node}, which may not come back by itself, and ${others}`;
}

function describeRoles({ node, roles }: Losses): string | undefined {
  if (roles === undefined) return `the other roles of ${node} cannot be read`;
  return roles.length > 0 ? `the other roles of ${node} lose their local data: ${roles.join(', ')}` : undefined;
}
