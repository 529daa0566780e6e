import { type EarlierRun, type EarlierRuns, nodesOf } from './earlier-run.ts';

/** The number of earlier runs to search for backups. */
const MAX_RUNS_SEARCHED = 10;

/** Runs with these outcomes are ignored, because they reveal nothing about a member's state. */
const WITHOUT_EFFECT: ReadonlySet<EarlierRun['outcome']> = new Set(['refused', 'locked', 'interrupted']);

interface StoppedMember {
  readonly node: string;
  readonly copiesDir?: string | undefined;
}

/**
 * Returns the members that `backup-member` stopped and no later run has touched. They are waiting for `restore-member`.
 */
export async function stoppedForBackup(runs: EarlierRuns): Promise<readonly StoppedMember[]> {
  const seen = new Set<string>();
  const found: StoppedMember[] = [];
  let searched = 0;
  for await (const run of runs) {
    if (WITHOUT_EFFECT.has(run.outcome)) continue;
    const { playbook, inputs } = run.header.about;
    const { node, copies_dir: copiesDir } = inputs;
    if (playbook === 'backup-member' && run.outcome === 'done' && typeof node === 'string' && !seen.has(node))
      found.push({ node, copiesDir: typeof copiesDir === 'string' ? copiesDir : undefined });
    for (const name of nodesOf(run)) seen.add(name);
    if (++searched === MAX_RUNS_SEARCHED) break;
  }
  return found;
}
