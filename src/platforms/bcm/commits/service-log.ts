// Reads from CMDaemon's events what it has done to the services of etcd and Kubernetes.

import { Failure } from '../../../core/failure.ts';
import { INPUT_FILE, type Probe } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import type { ServiceEvent } from '../../../core/platform/provisioning.ts';
import { readCommand } from '../../../host/read-command.ts';
import { pathOf } from '../client/cmsh.ts';
import { problemIn } from '../output.ts';
import { invocation, scriptText } from '../script.ts';

const MAX_EVENTS = 2000;

/** Events have the head node's local time without a zone, so they are compared with its clock in the same form. */
export const LOCAL_TIME: readonly string[] = ['date', '+%a %b %e %T %Y'];

const EVENT = /^\w{3} (\w{3} +\d+ [\d:]{8} \d{4}) \[\w+\] ([\w.-]+): (.*)$/gm;
const OF_SERVICE = /^Service ((?:etcd|kube)[\w@.-]*) (?:was (started|restarted|stopped)|(died))\b/;

/** Returns the events since a time, oldest first. Throws Failure `unknown-state` if cmsh does not show all of them. */
export async function readServiceLog(head: Probe, sinceMs: number): Promise<readonly ServiceEvent[]> {
  const argv = invocation(INPUT_FILE, await pathOf(head, 'cmsh')).filter(word => word !== '--hide-events');
  const out = await head.read(
    readCommand(argv, { input: scriptText([`events ${MAX_EVENTS}`]), timeoutMs: LIMITS.cmsh.ms }),
  );
  const problem = problemIn(out);
  if (problem) throw new Failure('unknown-state', `cmsh on ${head.name}: ${problem.message}`);
  const date = await head.read(readCommand(LOCAL_TIME, { environment: { LC_ALL: 'C' }, timeoutMs: LIMITS.cmsh.ms }));
  return parseServiceLog(out.stdout, { localTime: date.stdout, nowMs: head.clock.now(), sinceMs });
}

interface Times {
  /** The output of `LOCAL_TIME`. */
  readonly localTime: string;
  /** The same moment by the clock of the run. */
  readonly nowMs: number;
  readonly sinceMs: number;
}

export function parseServiceLog(text: string, { localTime, nowMs, sinceMs }: Times): readonly ServiceEvent[] {
  const offsetMs = nowMs - Date.parse(`${localTime.trim()} UTC`);
  // An event that arrives while cmsh runs is printed twice.
  const lines = new Map(text.matchAll(EVENT).map(match => [match[0], match]));
  const events = [...lines.values()].map(([, time, host = '', message = '']) => {
    return { atMs: Date.parse(`${time} UTC`) + offsetMs, host, message };
  });
  if (events.length === 0 || events.some(({ atMs }) => Number.isNaN(atMs)))
    throw new Failure('unknown-state', 'cmsh shows no past events in a known form');
  const recent = events.filter(({ atMs }) => atMs >= sinceMs).toSorted((a, b) => a.atMs - b.atMs);
  if (recent.length >= MAX_EVENTS)
    throw new Failure('unknown-state', `there were more than ${MAX_EVENTS} events during the run`);
  return recent.flatMap(({ atMs, host, message }) => {
    const [, service, done, died] = OF_SERVICE.exec(message) ?? [];
    return service === undefined ? [] : [{ atMs, host, service, action: done ?? died ?? '' }];
  });
}
