/** A part of the source, and the tests that are expected to catch its mutants. */
export interface Part {
  /** The name of its reports. */
  readonly name: string;
  /** Folders, files, or lines of a file. */
  readonly sources: readonly string[];
  /** Patterns of unit test files. They run in this order until one fails, so the quickest come first. */
  readonly tests: readonly string[];
  /** Set if the part is a module, so that the cases of the others need not be loaded. */
  readonly module?: string;
  /** The command fails if the tests catch a smaller share of the mutants. */
  readonly minimumPercent?: number | undefined;
}

/** The aim is 95 %. The margin leaves room for mutants that change nothing. */
const MINIMUM_PERCENT = 90;
const CASES = 'test/modules/cases.test.ts';

function articleModule(name: string, quickTests: readonly string[] = [CASES]): Part {
  return {
    name,
    module: name,
    minimumPercent: MINIMUM_PERCENT,
    sources: [`src/modules/${name}`],
    tests: [...quickTests, `test/modules/article/${name}.test.ts`],
  };
}

const RESUMES = [
  'test/runner/meaning/*.test.ts',
  'test/runner/recovery/*.test.ts',
  'test/runner/recovery/commands/*.test.ts',
];
const INTERPRETER = [
  'test/runner/interpreter/*.test.ts',
  'test/runner/like-ansible/*.test.ts',
  'test/runner/*.test.ts',
  'test/runner/dry-run/*.test.ts',
  ...RESUMES,
  'test/runner/{journal,safety}/*.test.ts',
];

/** The parts that `npm run mutations` tries if it is given no paths. */
export const PARTS: readonly Part[] = [
  articleModule('etcdctl_member'),
  articleModule('cmsh_overlay', [CASES, 'test/modules/bcm/cmsh_overlay.test.ts']),
  articleModule('systemd_check'),
  articleModule('wait_for_learner', ['test/modules/catch-up.test.ts', CASES]),
  articleModule('rsync_dir'),
  {
    name: 'retries',
    sources: ['src/runner/interpreter/tasks/run-with-retries.ts'],
    tests: ['test/runner/interpreter/retries.test.ts'],
    minimumPercent: MINIMUM_PERCENT,
  },
  {
    name: 'client',
    sources: ['change', 'promote', 'progress', 'find-member'].map(name => `src/etcd/client/${name}.ts`),
    tests: [
      'test/etcd/client/*.test.ts',
      'test/modules/catch-up.test.ts',
      CASES,
      'test/modules/article/*.test.ts',
      'test/playbooks/checks/{joining,leaving}.test.ts',
    ],
    minimumPercent: MINIMUM_PERCENT,
  },
  { name: 'steps', sources: ['src/runner/interpreter/steps'], tests: INTERPRETER },
  {
    name: 'tasks',
    sources: ['src/runner/interpreter/tasks', 'src/runner/dry-run/prediction.ts'],
    tests: INTERPRETER,
  },
  {
    name: 'resume',
    sources: [
      'src/runner/recovery/resume',
      'src/runner/recovery/undo',
      'src/cli/commands/resume.ts',
      'src/cli/commands/undo.ts',
    ],
    tests: [...RESUMES, 'test/runner/{interpreter,journal,safety}/*.test.ts'],
  },
  {
    name: 'guards',
    sources: ['src/etcd/guards'],
    tests: [
      'test/etcd/guards/{locate,membership,start}.test.ts',
      'test/etcd/guards/{data,measurements,quorum,targets}.test.ts',
      'test/etcd/guards/*.test.ts',
    ],
  },
];

/** Groups paths by the tests that they need. A minimum applies only to a part as a whole. */
export function partsFor(paths: readonly string[]): readonly Part[] {
  const groups = Map.groupBy(paths, path => PARTS.find(part => contains(part, path)) ?? topFolderOf(path));
  return [...groups].map(([owner, sources]) => {
    if (typeof owner === 'string') return { name: owner, sources, tests: [`test/${owner}/**/*.test.ts`] };
    const isWhole = owner.sources.every(source => sources.includes(source));
    return isWhole ? owner : { ...owner, sources, minimumPercent: undefined };
  });
}

function contains({ sources }: Part, path: string): boolean {
  return sources.some(source => path === source || path.startsWith(`${source}/`) || path.startsWith(`${source}:`));
}

/** Most folders of `src` have their tests in the folder of `test` with the same name. */
function topFolderOf(path: string): string {
  return path.split('/')[1] ?? '';
}
