import type { Inventory } from '../../core/inventory.ts';
import type { Plan } from '../../core/plan.ts';
import type { PlaybookOptions, RunCommandOptions } from '../../core/run-options.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { runId } from '../../history/new-run.ts';
import { earlierRuns } from '../../history/recorded-runs.ts';
import { recentRuns } from '../../history/records.ts';
import { stateDirectory } from '../../history/state.ts';
import { exit, type Io, printJson, wantsColour } from '../../io/io.ts';
import { isShippedFile } from '../../io/playbook-paths.ts';
import { modules } from '../../modules/index.ts';
import { checkProcedure } from '../../project/check-procedure.ts';
import { planOf } from '../../project/plan.ts';
import { prepareRun } from '../../project/read-conventions.ts';
import { recordedInputsOf, shownInputsOf } from '../../project/run/recorded-inputs.ts';
import { runDeps } from '../../project/run/run-deps.ts';
import { suggestionsFor } from '../../project/run/suggestions.ts';
import { exitCode, simulationExitCode } from '../../runner/exit-code.ts';
import { createEventSink } from '../../runner/journal/event-sink.ts';
import { type StepTimes, stepTimes } from '../../runner/journal/step-times.ts';
import { comparableInputs, isRepeated } from '../../runner/recovery/earlier-runs/repeated-run.ts';
import { CachingConnections } from '../../runner/recovery/simulation/caching-connections.ts';
import { maskSimulation } from '../../runner/recovery/simulation/mask-simulation.ts';
import { run } from '../../runner/run.ts';
import type { RunDeps } from '../../runner/run-deps.ts';
import { simulate } from '../../runner/simulate.ts';
import type { Detail } from '../output/detail.ts';
import { manualStepLines } from '../output/manual-steps.ts';
import { manualTasksOf, type PlanReport, planView } from '../output/plan.ts';
import { renderPlan } from '../output/plan-text.ts';
import { runTimeOf } from '../output/run-time.ts';
import { fitLines } from '../output/text/columns.ts';
import { painter } from '../output/text/paint.ts';
import { withVisibleText } from '../output/text/visible-events.ts';
import { warnOfUnknownRisks } from '../unknown-risks.ts';
import { detailOf, patchOf, planProgress, showing } from '../views.ts';

export interface PlanCommandOptions extends PlaybookOptions, Pick<RunCommandOptions, 'json' | 'verbose' | 'diff'> {
  readonly commands?: true;
  readonly simulate?: true;
  /** The number of additional kills to simulate at random points. `seed` makes them reproducible. */
  readonly kills?: number;
  readonly seed?: number;
}

/**
 * Implements `quorate plan`: makes a dry run and shows it in full. It changes nothing, takes no lock and writes no
 * journal. The exit code is that of the run: 6 if a guard would refuse a change. `simulate` also simulates kills at
 * every point: 6 if a guard would refuse a change of a resumed run, 4 if a resumed run would end differently.
 */
export async function planCommand(process: Io, name: string, given: PlanCommandOptions): Promise<number> {
  const prepared = await prepareRun(process, name, given);
  if (!prepared) return exit.invalid;
  const { io, options } = prepared;
  warnOfUnknownRisks(io, options.allow);
  const loaded = await planOf(io, name, options);
  if (typeof loaded === 'number') return loaded;
  if (!(await checkProcedure(io, loaded, options))) return exit.invalid;
  const { plan, inventory } = loaded;
  const id = runId(io, plan);
  const view = planView();
  // Commands that a person is to type need their values.
  const verbose = options.verbose ?? Number(options.commands === true);
  const earlier = earlierTimes(io, inventory);
  const eventSink = createEventSink(
    io.clock,
    undefined,
    [view, ...(await planProgress(io, options))].map(one => showing(one, verbose)),
  );
  const recordedInputs = await recordedInputsOf(io, loaded);
  const shownInputs = await shownInputsOf(io, loaded);
  const deps = runDeps(io, {
    id,
    plan,
    inventory,
    eventSink,
    interrupts: io.catchInterrupts(),
    prompts: {},
    options: { ...options, check: true, verbose },
    shownInputs,
    suggestions: await suggestionsFor(io, id, { ...recordedInputs, playbook: name }, options),
    repeated: await isRepeated(
      {
        plan,
        cwd: io.cwd,
        isShipped: isShippedFile(io, plan.source.name),
        inputs: comparableInputs(shownInputs, recordedInputs),
      },
      earlierRuns(stateDirectory(io)),
    ),
  });
  const { outcome, simulation } = options.simulate
    ? await runAndSimulate(io, plan, deps, options)
    : { ...(await run(plan, deps)), simulation: undefined };
  await eventSink.close();

  const { steps, ...rest } = view.report();
  const runTime = runTimeOf(steps, await earlier);
  const optional = withoutUndefined({ runTime, simulation: simulation && maskSimulation(simulation, eventSink.mask) });
  show(io, { ...rest, steps, ...optional }, options, { ...detailOf(io, options, loaded), ...(await patchOf(options)) });
  if (simulation) return simulationExitCode(simulation.findings);
  return options.simulate && outcome === 'done' ? exit.interrupted : exitCode(outcome);
}

/** Makes the dry run and then simulates kills. The simulation is absent if the run would fail, or if it was stopped. */
async function runAndSimulate(io: Io, plan: Plan, deps: RunDeps, { kills, seed }: PlanCommandOptions) {
  const cache = new CachingConnections(deps);
  try {
    const { outcome } = await run(plan, cache.filledBy(deps));
    if (outcome !== 'done') return { outcome };
    const chains = kills === undefined ? {} : { chains: { kills, seed: seed ?? Number.parseInt(io.random(3), 16) } };
    const stopwatch = () => performance.now();
    return { outcome, simulation: await simulate(plan, deps, cache, { stopwatch, ...chains }) };
  } finally {
    await cache.close();
  }
}

/** The number of earlier runs used to estimate times. */
const RUNS_MEASURED = 20;

async function earlierTimes(io: Io, { hosts }: Inventory): Promise<StepTimes> {
  return stepTimes(await recentRuns(stateDirectory(io), RUNS_MEASURED), hosts.keys());
}

const CONTROL_MODULES = modules.filter(({ kind }) => kind === 'control').map(({ name }) => name);

function show(io: Io, report: PlanReport, { json, commands }: PlanCommandOptions, detail: Detail): void {
  const paint = painter(wantsColour(io.out, io.env));
  if (json) printJson(io, report);
  else if (!commands) {
    const columns = io.out.isTTY ? io.out.columns || 80 : 120;
    const text = renderPlan(withVisibleText(report), { ...detail, paint, columns });
    io.out.write(io.out.isTTY ? fitLines(text, columns) : text);
  } else if (report.outcome === 'done') {
    const lines = manualStepLines(manualTasksOf(withVisibleText(report), CONTROL_MODULES), report.home, paint);
    io.out.write(lines.length === 0 ? '# nothing to change\n' : `${lines.join('\n')}\n`);
  } else {
    // Print no commands for refused changes, nor after a failure, because the following tasks are then unknown.
    const { error } = withVisibleText(report);
    io.err.write(`quorate: ${error?.message ?? report.outcome}\n${error?.hint ? `  → ${error.hint}\n` : ''}`);
  }
}
