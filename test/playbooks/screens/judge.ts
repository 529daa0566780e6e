// Compares the last screen of a run with the in-memory cluster. It reads the text, as a person does.

import { lossOf } from '../../../src/core/events/losses.ts';
import { refusalsOf } from '../../../src/core/guard.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { shownAfter } from './last-screen.ts';

export interface BadEnding {
  readonly cluster: MemoryCluster;
  readonly run: MemoryRun;
  /** The name of a shipped playbook, or the text of another. */
  readonly playbook: string;
  /** Removes the fault that has ended the run, before the printed commands are tried. */
  repair?(): unknown;
}

/** A command on the screen, and the sentence above it. */
interface Offer {
  readonly sentence: string;
  readonly command: string;
}

const OUTCOME = /^(FAILED|UNREACHABLE|REFUSED|LOCKED|BUG|Interrupted|Not confirmed)\b/;
const COMMAND = /^ +(quorate|ssh|cmsh|etcdctl) \S/;

const flat = (lines: readonly string[]): string => lines.join(' ').replace(/\s+/g, ' ');
const count = (text: string, part: string): number => text.split(part).length - 1;
const membersOf = (cluster: MemoryCluster) => cluster.healthyVoters[0]?.data.database.members;

/** Returns the flaws of the last screen, each beginning with its kind, and the screen itself. */
export async function judgeScreen(ending: BadEnding): Promise<{ flaws: readonly string[]; screen: string }> {
  const { screen, all } = await shownAfter(ending.run.events, ending.playbook);
  if (ending.run.outcome === 'done') return { flaws: [...flawsOfSuccess(screen)], screen: `${screen.join('\n')}\n` };
  const flaws = [...missingParts(screen, ending), ...falseTicks(all, ending), ...falseAlarms(screen, ending)];
  const offers = offersOn(screen);
  await spareDisks(offers, ending);
  await ending.repair?.();
  flaws.push(...(await flawsOfCommands(offers, ending)), ...(await flawsOfWayBack(offers, ending)));
  return { flaws, screen: `${screen.join('\n')}\n` };
}

/** If the screen says to ask `status` before a node is switched on, types the command that `status` prints for that node. */
async function spareDisks(offers: readonly Offer[], { cluster }: BadEnding): Promise<void> {
  if (!offers.some(({ sentence, command }) => /Before you switch/.test(sentence) && command === 'quorate status'))
    return;
  const { causes } = await statusOn(cluster);
  const advised = causes.map(({ command, hint }) => `${command} ${hint}`).join(' ');
  const [, nodes] = /quorate run protect-data -e nodes=([\w,]+)/.exec(advised) ?? [];
  if (nodes) await runOn(cluster, 'protect-data', { nodes });
}

/** Some runs get over their fault. */
function* flawsOfSuccess(screen: readonly string[]): Iterable<string> {
  if (screen.filter(line => line.startsWith('done after ')).length !== 1) yield 'parts: the success is not there once';
  if (screen.some(line => OUTCOME.test(line))) yield 'parts: a run that has succeeded is called failed';
}

function* missingParts(screen: readonly string[], { cluster, run }: BadEnding): Iterable<string> {
  const outcomes = screen.filter(line => OUTCOME.test(line)).length;
  if (outcomes !== 1) yield `parts: the outcome is there ${outcomes} times`;
  const hasChanged = run.events.some(({ type }) => type === 'changing');
  if (run.outcome === 'interrupted' && !hasChanged) return;
  if (run.outcome !== 'interrupted') {
    const failed = run.events.find(event => event.type === 'ended' && run.error.message.includes(event.error?.message));
    const [firstLine] = (failed ?? run).error.message.split('\n');
    const cause = flat([firstLine.replace(/^step \d+, “.*?”( on \S+)?: /, '')])
      .split(/\. |: quorate/)[0]
      .slice(0, 50);
    const others = screen.findIndex(line => line.includes('also failed'));
    const times = count(flat(others < 0 ? screen : screen.slice(0, others)), cause);
    if (times !== 1) yield `parts: the cause is there ${times} times`;
  }
  const lists = screen.filter(line => /^ *(members|the cluster now) +\S+(?! again)|^NAME +ROLE/.test(line)).length;
  const members = membersOf(cluster);
  if (members && run.events.some(({ type }) => type === 'membership')) {
    if (lists !== 1) yield `parts: the members are there ${lists} times`;
    else if (!members.every(({ name }) => flat(screen).includes(name))) yield 'parts: a member is missing';
  }
  const commands = screen.filter(line => COMMAND.test(line)).map(line => line.trim());
  if (commands.length === 0) yield 'parts: there is no command';
  if (new Set(commands).size < commands.length) yield 'parts: a command is there twice';
  const joined = screen.find(line => /: (quorate (run|status|resume)|ssh node\d+)\b/.test(line));
  if (joined) yield `parts: a command shares its line: ${joined}`;
}

function* falseTicks(all: readonly string[], { cluster, run }: BadEnding): Iterable<string> {
  const { steps = [] } = run.events.find(({ type }) => type === 'planned-changes') ?? {};
  for (const [line, number] of all.map(one => /^ +✔ +(\d+)\. .*/.exec(one)).filter(Boolean)) {
    const { task, host, name } = steps[Number(number) - 1];
    const hasEnded = run.events.some(
      ({ type, where, status }) =>
        type === 'ended' && status === 'changed' && where.task === task && where.host === host,
    );
    const [, started] = /^Start (node\d+) as a learner/.exec(name) ?? [];
    // etcd learns the name of a member when that has started.
    const hasStarted = !started || membersOf(cluster)?.some(member => member.name === started) !== false;
    if (!hasEnded || !hasStarted) yield `tick: ${line.trim()}`;
  }
}

function* falseAlarms(screen: readonly string[], { cluster }: BadEnding): Iterable<string> {
  const text = flat(screen);
  const serving = cluster.healthyVoters.map(({ host }) => host.name);
  const claims =
    /(?:already down: |bring )((?:node\d+,? ?)+)|((?:node\d+,? )+)(?:are down)|(node\d+) (?:is down|does not answer \[fault|\(unhealthy)/g;
  for (const [claim, ...nodes] of text.matchAll(claims))
    if (serving.some(node => nodes.join().includes(node))) yield `untrue: ${claim}`;
  const now = text.slice(Math.max(0, text.search(/cluster now/i)));
  // A wait may have failed for want of a quorum that has come back since. Only a run that has changed nothing has no such past.
  const present = /nothing was changed/i.test(text) ? text : now;
  const [noQuorum] = /(there is|cluster has) no quorum|quorum is already lost|; no quorum/.exec(present) ?? [];
  if (noQuorum && serving.length > 0) yield `untrue: ${noQuorum}`;
  if (/clients can read/.test(now) && !/about to stop|may be restarting/.test(now) && serving.length === 0)
    yield 'untrue: clients can read';
  if (/changes? (was|were) made/.test(text) && /nothing was changed/i.test(text)) yield 'untrue: nothing was changed';
}

function offersOn(screen: readonly string[]): readonly Offer[] {
  return screen.flatMap((line, at) => {
    if (!COMMAND.test(line)) return [];
    const end = screen.findLastIndex((above, index) => index < at && !COMMAND.test(above));
    const start = screen.findLastIndex((above, index) => index < end && (above === '' || COMMAND.test(above)));
    return { sentence: flat(screen.slice(start + 1, end + 1)), command: line.trim() };
  });
}

function jobOf(command: string) {
  const [, playbook] = /^quorate run (\w\S+)/.exec(command) ?? [];
  const inputs = Object.fromEntries([...command.matchAll(/-e (\w+)=(\S+)/g)].map(([, name, value]) => [name, value]));
  const allow = [...command.matchAll(/--allow (\S+)/g)].flatMap(([, risks]) => risks.split(','));
  return playbook === undefined ? undefined : { playbook, inputs, allow };
}

/** False if the sentence names a condition that is not met yet. */
const isDue = ({ sentence }: Offer, cluster: MemoryCluster): boolean =>
  !sentence.startsWith('And after that') &&
  (cluster.healthyVoters.length > 0 || !/(needs|that has) a quorum/.test(sentence));

async function flawsOfCommands(offers: readonly Offer[], { cluster, run }: BadEnding): Promise<readonly string[]> {
  const flaws: string[] = [];
  for (const offer of offers) {
    const { sentence, command } = offer;
    const job = jobOf(command);
    const isResume = /^quorate resume \S+$/.test(command);
    if (!job && !isResume) continue;
    const { events, error } = job
      ? await runOn(cluster, job.playbook, job.inputs, { allow: job.allow, check: true })
      : await run.resume({ check: true });
    const verdicts = events.flatMap(({ type, verdict }) => (type === 'judged' ? verdict : []));
    const refusal = verdicts.flatMap(refusalsOf).find(({ name }) => !job?.allow.includes(name));
    const why = refusal?.reason ?? error?.message;
    if (job && why && isDue(offer, cluster)) flaws.push(`plan: ${command} is refused: ${why}`);
    const losses = verdicts.map(({ risk }) => risk).filter(risk => lossOf(risk) !== undefined);
    const removes = losses.some(({ kind }) => kind === 'membership');
    if (removes && !/remov/.test(sentence)) flaws.push(`cost: ${command} removes a member`);
    const wipes = losses.some(({ kind }) => kind === 'service');
    if (wipes && !/wipe|overwrite|loses|replace the data/.test(sentence)) flaws.push(`cost: ${command} wipes data`);
  }
  return flaws;
}

async function flawsOfWayBack(offers: readonly Offer[], { cluster, run }: BadEnding): Promise<readonly string[]> {
  const first = offers.findIndex(({ sentence }) => /go back|changes back/.test(sentence));
  const before = run.events.find(({ type }) => type === 'membership')?.view.members;
  if (first < 0 || !before || !isDue(offers[first], cluster)) return [];
  const jobs = offers.slice(first).flatMap(({ command }) => jobOf(command) ?? []);
  for (const { playbook, inputs, allow } of jobs) {
    const { error } = await runOn(cluster, playbook, inputs, { allow });
    if (error) return [`back: ${playbook} fails: ${error.message}`];
  }
  await cluster.pass(60);
  const [was, is] = [before, membersOf(cluster) ?? []].map(members => members.map(({ id }) => id).toSorted());
  return jobs.length === 0 || String(was) === String(is) ? [] : [`back: the members were ${was}, and are ${is}`];
}
