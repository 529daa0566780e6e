// Runs one case of a test with its repetitions, and reports the command that reproduces a failed trial.
import { shellCommand } from '../core/manual-steps.ts';
import type { Io } from '../io/io.ts';
import { type Assumption, checkStrictly, withoutRepeats } from '../playbook-tests/assumptions.ts';
import type { TestCase } from '../playbook-tests/cases.ts';
import type { Repetition } from '../playbook-tests/memory/repetitions.ts';
import type { JudgedTrial } from '../playbook-tests/trial.ts';
import { UsageError } from './find-tests.ts';
import { MemoryTrials, whyNotInMemory } from './in-memory.ts';
import type { FailedTrial, TestResult } from './results.ts';

export interface CaseOptions {
  readonly lab?: boolean | undefined;
  readonly strict?: boolean | undefined;
  readonly modules?: readonly string[] | undefined;
  readonly vaultPasswordFile?: readonly string[] | undefined;
  /** Selects trials, as `PLATFORM`, `PLATFORM/MEMBERS` or `PLATFORM/MEMBERS/REPETITION`. */
  readonly trial?: string | undefined;
}

/** The REPETITION value of `--trial` that selects only the undisturbed trial. */
const UNDISTURBED = 'undisturbed';

export function isSelected({ platform, members }: TestCase, { trial }: CaseOptions): boolean {
  const [wantedPlatform = platform, wantedMembers = `${members}`] = trial?.split('/') ?? [];
  return wantedPlatform === platform && wantedMembers === `${members}`;
}

export async function runCase(
  io: Io,
  file: string,
  testCase: TestCase,
  options: CaseOptions,
  stop: AbortSignal,
): Promise<TestResult> {
  const { test, platform, members } = testCase;
  const startMs = io.clock.now();
  const title = `${test.name} (${platform}, ${members} ${members === 1 ? 'member' : 'members'})`;
  const failures: FailedTrial[] = [];
  const assumed: Assumption[] = [];
  let trials = 0;
  const record = ({ problems, timeline, assumptions }: JudgedTrial, repetition?: Repetition): boolean => {
    trials += 1;
    // A run that a failing voter has stopped may end between a change of a unit and its daemon-reload.
    if (repetition?.failingVoter === undefined) assumed.push(...assumptions);
    if (problems.length === 0) return true;
    const command = commandFor(file, testCase, options, repetition);
    failures.push({ disturbance: repetition?.description, problems, timeline, command });
    return false;
  };
  const result = (skipped?: string): TestResult => {
    const assumptions = withoutRepeats(assumed);
    const problems = options.strict && failures.length === 0 ? checkStrictly(assumptions, test.accept) : [];
    if (problems.length > 0) failures.push({ problems, timeline: [] });
    return { file, title, trials, durationMs: io.clock.now() - startMs, failures, assumptions, skipped };
  };
  if (options.lab) {
    const { playOnLab, whyNotOnLab } = await import('./on-lab.ts');
    const obstacle = whyNotOnLab(testCase);
    if (obstacle === undefined) record(await playOnLab(io, testCase, stop));
    return result(obstacle);
  }
  const obstacle = whyNotInMemory(testCase);
  if (obstacle !== undefined) return result(obstacle);
  const inMemory = new MemoryTrials(io, testCase, { modules: options.modules, stop });
  const undisturbed = await inMemory.play();
  const wanted = record(undisturbed) ? selected(undisturbed.repetitions, options) : [];
  // The first failure of each kind is enough, because the later ones usually have the same cause.
  const kinds = Map.groupBy(wanted, ({ failingVoter }) => !failingVoter);
  for (const repetitions of kinds.values())
    for (const repetition of repetitions) if (!record(await inMemory.play(repetition), repetition)) break;
  assumed.push(...inMemory.answerAssumptions());
  return result();
}

function selected(repetitions: readonly Repetition[], { trial }: CaseOptions): readonly Repetition[] {
  const [, , wanted] = trial?.split('/') ?? [];
  if (wanted === undefined) return repetitions;
  const named = repetitions.filter(({ name }) => name === wanted);
  if (named.length > 0 || wanted === UNDISTURBED) return named;
  throw new UsageError(
    `the test has no trial ${trial}`,
    'trials are numbered anew when the playbook changes; leave out --trial',
  );
}

function commandFor(file: string, testCase: TestCase, options: CaseOptions, repetition?: Repetition): string {
  const { test, platform, members } = testCase;
  const last = repetition?.name ?? (test.repeat && !options.lab ? UNDISTURBED : undefined);
  return shellCommand([
    'quorate',
    'test',
    file,
    '--name',
    test.name,
    '--trial',
    [platform, members, last].filter(Boolean).join('/'),
    ...(options.modules ?? []).flatMap(folder => ['--modules', folder]),
    ...(options.vaultPasswordFile ?? []).flatMap(path => ['--vault-password-file', path]),
    ...(options.lab ? ['--lab'] : []),
  ]);
}
