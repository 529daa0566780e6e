// BCM starts a stopped etcd again within seconds, so work that follows the stop would be done beside a running member.

import { callerOn } from '../../../core/commands/next-command.ts';
import { isShippedStep } from '../../../core/event.ts';
import { type Risk, refusedVerdict, type Verdict } from '../../../core/guard.ts';
import { hostsOfRevertedStop, isRevertedStop } from '../../../core/platform/reverted-stop.ts';
import { readCommandLine } from '../../../host/shell-analysis/read-command-line.ts';
import { REVERTED_STOP } from '../../dry-run/refusal.ts';
import type { Attempt } from '../../interpreter/parts.ts';
import { onlyReads } from '../../interpreter/tasks/mode.ts';

interface RevertedStop {
  /** Names the task, and says what the platform does after it. */
  readonly reason: string;
  readonly advice: string;
}

/** Follows the changes of a pass, to find the work that relies on a stop which the platform reverts. */
export class RevertedStops {
  /** By host, the stop that is meant to hold. */
  readonly #stops = new Map<string, RevertedStop>();
  /** True once the playbook has kept the platform from starting etcd. */
  #isPlatformDisarmed = false;

  /** By host, the stops that no later change has ended, and that the platform will revert. */
  get open(): ReadonlyMap<string, RevertedStop> {
    return this.#isPlatformDisarmed ? new Map() : this.#stops;
  }

  /** Notes a change with its verdicts. Returns a refusal if it is work on a node whose member is meant to be stopped. */
  judge(risks: readonly Risk[], verdicts: readonly Verdict[], attempt: Attempt): Verdict | undefined {
    const { probe, where } = attempt;
    const { revertsStops } = probe.platform;
    if (!revertsStops) return undefined;
    const command = commandOf(attempt);
    this.#isPlatformDisarmed ||= revertsStops.disarmedBy.test(command);
    // The platform does not revert a stop that it is asked for.
    const isOwnStop = this.#isPlatformDisarmed || revertsStops.exceptCommand.test(command);
    const reverted = isOwnStop ? [] : verdicts.flatMap(verdict => hostsOfRevertedStop(probe.platform, where, verdict));
    // The platform does not watch a member that was started by hand, on a node without the role.
    const stopped = reverted.filter(host => probe.clusters.some(({ group }) => probe.group(group).includes(host)));
    const started = risks.flatMap(risk => (risk.kind === 'start' ? risk.hosts : []));

    // A single script may stop the member, do its work, and start it again.
    const isWholeProcedure = risks.some(({ kind }) => kind === 'opaque');
    const ofScript = stopped.find(host => isWholeProcedure && started.includes(host));
    const lasting = risks.filter(risk => isOwnStop || !isRevertedStop(probe.platform, where, risk));
    for (const host of lasting.flatMap(hostsWithNewState)) this.#stops.delete(host);
    const host = ofScript ?? [...this.#stops.keys()].find(one => isWorkOn(one, command, risks, attempt));
    const { effect, advice } = revertsStops;
    const stopOn = (one: string): RevertedStop => ({
      reason: `“${where.name}” stops etcd on ${one}, but ${effect}`,
      advice,
    });
    const earlier = this.#stops.get(host ?? '');
    for (const one of stopped) if (!started.includes(one)) this.#stops.set(one, stopOn(one));
    if (host === undefined || this.#isPlatformDisarmed) return undefined;

    const reason = `${(earlier ?? stopOn(host)).reason}, so “${where.name}” would be done while it runs`;
    const risk = { kind: 'opaque', command: where.name } as const;
    return refusedVerdict({ risk }, [{ name: REVERTED_STOP, reason, note: advice }], callerOn(probe));
  }
}

/** Returns the hosts on which a change starts, restarts or stops etcd, so that an earlier stop no longer matters. */
function hostsWithNewState(risk: Risk): readonly string[] {
  if (risk.kind === 'service') return risk.effect === 'wipe' ? [] : risk.hosts;
  return risk.kind === 'start' ? risk.hosts : [];
}

function isWorkOn(host: string, command: string, risks: readonly Risk[], attempt: Attempt): boolean {
  // A change of the members does not need their processes to be stopped.
  const isOfCluster = risks.some(({ kind }) => kind === 'membership' || kind === 'leadership');
  const stopsAgain =
    risks.length > 0 && risks.every(risk => isRevertedStop(attempt.probe.platform, attempt.where, risk));
  if (stopsAgain || isOfCluster || onlyReloads(risks, attempt) || onlyReads(attempt) || isShippedStep(attempt.where))
    return false;
  const logsIn = LOGINS.test(command) && command.split(/[\s@:,'"]+/).includes(host);
  return attempt.where.on === host || logsIn;
}

/** True if a task only refreshes what systemd knows of its units, for which etcd may as well run. */
function onlyReloads(risks: readonly Risk[], { task: { module }, params }: Attempt): boolean {
  if (module.kind !== 'act') return params.daemon_reload === true && (params.state ?? params.masked) === undefined;
  const commands = module.commands?.(params) ?? [];
  // A redirection into a file shows only in the risks.
  return risks.length === 0 && commands.length > 0 && commands.every(words => readCommandLine(words).onlyReloads);
}

/** The programs with which a task reaches the files of another host. */
const LOGINS = /\b(ssh|scp|rsync|pdsh|clush)\b/;

/** Returns the commands of a task as one line, and a change of a unit as the `systemctl` command that would make it. */
function commandOf({ task: { module }, params }: Attempt): string {
  if (module.kind === 'act') return (module.commands?.(params) ?? []).map(words => words.join(' ')).join('; ');
  if (params.masked === true) return `systemctl mask ${params.name}`;
  return params.state === 'stopped' ? `systemctl stop ${params.name}` : '';
}
