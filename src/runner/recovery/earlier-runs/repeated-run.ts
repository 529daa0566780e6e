import { basename, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isShippedName } from '../../../core/commands/next-command.ts';
import { NOT_KEPT } from '../../../core/commands/placeholder.ts';
import type { RunResult } from '../../../core/event.ts';
import type { Risk } from '../../../core/guard.ts';
import type { Plan } from '../../../core/plan.ts';
import type { Json } from '../../../core/value.ts';
import { needsConfirmation } from '../../dry-run/guarded-tasks.ts';
import { INPUT_FILES, type RunMetadata } from '../../journal/format.ts';
import { MASK } from '../../journal/masking/mask.ts';
import type { JournalContents } from '../../journal/read.ts';
import { wasUndoneOnRequest } from '../../journal/undo-state.ts';
import { type EarlierRuns, givenInputs, namesIn } from './earlier-run.ts';

/** A run that is about to start. */
interface NewRun {
  readonly plan: Plan;
  readonly cwd: string;
  /** True for a playbook of quorate's own, which an update may have moved to another folder. */
  readonly isShipped: boolean;
  /** The result of `comparableInputs`. */
  readonly inputs: Inputs;
}

/**
 * Returns true if an earlier run of this playbook with these inputs changed a membership or stopped etcd, whether it
 * succeeded or not, and no other run has changed a membership since. Its unfinished changes are then not mistaken for
 * those of somebody else.
 */
export async function isRepeated({ plan, cwd, isShipped, inputs }: NewRun, runs: EarlierRuns): Promise<boolean> {
  if (!needsConfirmation(plan)) return false;
  const name = basename(plan.source.name, '.yml');
  for await (const { outcome, header, events } of runs) {
    const risks = events.flatMap(riskTaken);
    const startEvent = events.find(event => event.type === 'run-started');
    if (outcome === 'running' || !startEvent || risks.length === 0) continue;
    const { about } = header;
    const wasShipped = about.playbook === name && startEvent.playbook.endsWith(`/playbooks/${name}.yml`);
    const isSamePlaybook =
      (isShipped && wasShipped) || resolve(about.cwd, startEvent.playbook) === resolve(cwd, plan.source.name);
    const isSame = isSamePlaybook && isSameJob(startEvent.inputs, about, inputs);
    if (isSame || risks.includes('membership')) return isSame;
  }
  return false;
}

/** True if the later run has successfully done the same work as `recorded`. */
export function repeatsRun(later: JournalContents, recorded: JournalContents): boolean {
  const [start, earlierStart] = [startOf(later), startOf(recorded)];
  if (!start || !earlierStart || !hasSucceededAfter(later, recorded)) return false;
  return isSameJob(earlierStart.inputs, recorded.header.about, comparableInputs(start.inputs, later.header.about));
}

/** True if the later run has succeeded on the hosts of one that had failed, with inputs that may differ. */
export function correctsRun(later: JournalContents, failed: JournalContents): boolean {
  const end = failed.events.at(-1);
  if (end?.type !== 'run-ended' || !FAILURES.has(end.outcome) || !hasSucceededAfter(later, failed)) return false;
  const isSameCluster = later.header.about.inputs.etcd_cluster === failed.header.about.inputs.etcd_cluster;
  return isSameCluster && targetsOf(failed).isSubsetOf(targetsOf(later));
}

/** The outcomes that a wrong input can cause. */
const FAILURES: ReadonlySet<RunResult> = new Set(['failed', 'unreachable', 'refused']);

const startOf = ({ events }: JournalContents) => events.find(event => event.type === 'run-started');

/** Returns the hosts of a run's plays, and its inputs that name hosts or groups, as `node=node002`. */
function targetsOf(run: JournalContents): ReadonlySet<string> {
  const { inventory } = run.header.about;
  const known = new Set([...inventory.hosts.map(({ name }) => name), ...Object.keys(inventory.groups)]);
  const named = Object.entries(givenInputs(run)).flatMap(([input, value]) =>
    namesIn(value).flatMap(name => (known.has(name) ? `${input}=${name}` : [])),
  );
  return new Set([...(startOf(run)?.hosts ?? []), ...named]);
}

/** True if the later run is a success of the same playbook, with the same selection of hosts and tasks. */
function hasSucceededAfter({ header, events }: JournalContents, recorded: JournalContents): boolean {
  const jobOf = ({ about: { playbook, cwd, options } }: JournalContents['header']) => [
    isShippedName(playbook) ? playbook : resolve(cwd, playbook),
    options.inventory === undefined ? undefined : resolve(cwd, String(options.inventory)),
    options.limit,
    options.tags,
    options.skipTags,
  ];
  const end = events.at(-1);
  if (end?.type !== 'run-ended' || end.outcome !== 'done' || wasUndoneOnRequest(end)) return false;
  return end.atMs > (recorded.events.at(-1)?.atMs ?? 0) && isDeepStrictEqual(jobOf(header), jobOf(recorded.header));
}

/**
 * Returns the kind of risk that an event shows was taken, since a change is judged just before it is made. Commands of
 * unknown effect do not prove that work began.
 */
function riskTaken(event: JournalContents['events'][number]): readonly Risk['kind'][] {
  if (event.type !== 'judged' || event.verdict.kind === 'refused' || event.verdict.risk.kind === 'opaque') return [];
  return [event.verdict.risk.kind];
}

type Inputs = Readonly<Record<string, Json>>;

/** The inputs that choose how the work is done, and not which work. */
const METHODS = ['api_manifests'];

/** The key for the digest of the typed values that no journal has. */
const TYPED = '@typed';

type Recorded = Pick<RunMetadata, 'inputs' | 'typedDigest'>;

/** Completes the inputs of a run's first event with what only the header of its journal has. */
export function comparableInputs(shown: Inputs, { inputs, typedDigest }: Recorded): Inputs {
  const masked = Object.entries(inputs).filter(([name]) => shown[name] === MASK);
  // Earlier releases have masked these too.
  const missing = Object.keys(shown).flatMap(name => (shown[name] === NOT_KEPT ? [[name, MASK] as const] : []));
  return { ...shown, ...Object.fromEntries([...masked, ...missing]), ...(typedDigest ? { [TYPED]: typedDigest } : {}) };
}

/**
 * True if an earlier run's inputs ask for the same work as the current ones. `earlier.inputs` are those that the
 * user passed explicitly. Numbers are ignored, because they are only time limits. Earlier releases lacked
 * some inputs, and had defaults for others that are now left empty and discovered.
 */
function isSameJob(shown: Inputs, earlier: Recorded, now: Inputs): boolean {
  const before = comparableInputs(shown, earlier);
  if ([INPUT_FILES, TYPED].some(key => !isDeepStrictEqual(before[key], now[key]))) return false;
  return Object.entries(now).every(([name, value]) => {
    if (typeof value === 'number' || METHODS.includes(name) || !Object.hasOwn(before, name)) return true;
    return (value === '' && !Object.hasOwn(earlier.inputs, name)) || isDeepStrictEqual(before[name], value);
  });
}
