// Takes a second look at the hosts of a cluster that has a malfunction: at the files that were written since it was
// healthy, and at the logs of the programs beside etcd.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { within } from '../../core/limits/within.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { isFailure, type LogLine, parseLines, plainText } from '../../facts/host/log/lines.ts';
import { readCommand } from '../../host/read-command.ts';
import { LOOK_CLOSER } from '../../host/scripts/inspections.ts';
import { parseSections } from '../../host/sections.ts';
import { isExamined } from '../checks/check.ts';
import type { HostClues, NodeState, Situation } from '../situation.ts';

/** These clues are a help and no check, so the report does not wait long for them. */
const LIMIT_MS = 3000;
/** The logs are read from the last healthy check on, but for no longer than this. */
const LONGEST_MS = 3_600_000;

/** Somebody may have tried to set up a member on a spare node. Those most like the members come first. */
const MAX_SPARES = 2;

/** These programs kill processes, and their logs have a known form. */
const QUOTED_PROGRAMS = new Set(['kernel', 'earlyoom', 'nohang', 'oomd', 'systemd-oomd']);

export const ETCD_UNIT = 'etcd.service';

/** Lists the files that were written on a node since the last healthy check, the newest first. */
export function writtenSinceHealth(node: NodeState, { lastHealthy }: Situation): readonly string[] {
  if (!lastHealthy?.hosts.some(({ name }) => name === node.name)) return [];
  const files = [...(node.report?.newestFiles ?? [])];
  return files.filter(([, writtenMs]) => writtenMs - node.clockOffsetMs > lastHealthy.atMs).map(([path]) => path);
}

export async function readHostClues(probe: Probe, situation: Situation): Promise<ReadonlyMap<string, HostClues>> {
  const { nodes, lastHealthy, spares, apiServers = [] } = situation;
  const nowMs = probe.clock.now();
  const seconds = Math.ceil(Math.min(LONGEST_MS, nowMs - (lastHealthy?.atMs ?? 0)) / 1000);
  const written = nodes.flatMap(node => writtenSinceHealth(node, situation));
  const command = readCommand(['sh', '-c', LOOK_CLOSER, 'closer', String(Math.max(1, seconds)), ...new Set(written)]);
  const examined = nodes.filter(isExamined).map(({ name }) => name);
  const hosts = new Set([...examined, ...apiServers.map(({ host }) => host), ...spares.slice(0, MAX_SPARES)]);
  const looks = [...hosts].map(async (host): Promise<[string, HostClues][]> => {
    const reading = orNothing(() => otherHost(probe, host).read(command));
    const output = await within(probe, LIMIT_MS, reading);
    return output ? [[host, parseHostClues(output.stdout, nowMs)]] : [];
  });
  return new Map((await Promise.all(looks)).flat());
}

/** Parses the output of `LOOK_CLOSER`. */
export function parseHostClues(output: string, nowMs: number): HostClues {
  const sections = parseSections(output);
  const textOf = (wanted: string): string => sections.find(({ kind }) => kind === wanted)?.text ?? '';
  const failed = sections.filter(({ kind }) => kind === 'failed');
  const mentions = [...Map.groupBy(parseLines(textOf('mentions'), nowMs), ({ program }) => program)];
  const isOfFailedUnit = (program: string): boolean => failed.some(({ text }) => text.includes(` ${program}[`));
  return {
    relatedFiles: textOf('files').split('\n').filter(Boolean),
    failedUnits: new Map(
      failed.map(({ name, text }) => [name, name === ETCD_UNIT ? whyFailed(parseLines(text, nowMs)) : '']),
    ),
    mentions: new Map(
      mentions
        .filter(([program]) => !isOfFailedUnit(program))
        .map(([program, lines]) => [program, QUOTED_PROGRAMS.has(program) ? quote(lastWords(lines)) : '']),
    ),
  };
}

const ERROR = /error|fail|fatal|invalid|denied|refused|cannot|can't|not found|no such/i;

const quote = (line: LogLine | undefined): string => plainText(line?.text ?? '');

/** Returns the last error of a program, or else its last line. */
const lastWords = (lines: readonly LogLine[]): LogLine | undefined =>
  lines.findLast(({ text }) => ERROR.test(text)) ?? lines.at(-1);

/** Quotes the first error of a unit's last failed run and its last words, or else how systemd saw it end. */
function whyFailed(log: readonly LogLine[]): string {
  const ends = log.filter(isFailure).map(line => log.indexOf(line));
  const run = log.slice((ends.at(-2) ?? -1) + 1, ends.at(-1));
  const own = run.filter(({ bySystemd }) => !bySystemd);
  const lines = [own.find(({ text }) => ERROR.test(text)), lastWords(own) ?? run.at(-1)];
  return [...new Set(lines.filter(line => line !== undefined).map(quote))].join(' … ');
}
