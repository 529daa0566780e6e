// The jobs of `npm run e2e:full` and `npm run sweeps`. Neither repeats what `.ci/run` has run.
import { globSync, readFileSync } from 'node:fs';

/** The parts of `e2e:full`. Most are folders of test/e2e/full. */
export const PARTS: Readonly<Record<string, string>> = {
  kubeadm: 'failures on a real control plane, and routine changes on Kubernetes 1.30',
  'kubeadm-sites': "unusual control planes, copies off the site, and BCM's API servers under a real kubelet",
  status: 'advice that is followed to its end, and the alert rules',
  bcm: 'provisioning, two head nodes, restores, updates and unusual sites',
  safety: 'guards, locks, resume, and a sample of the campaigns',
  systemd: 'other installations, a real API server, harmful changes and foreign clusters',
  install: 'releases, npm, the first run, the tutorial, and runs that an earlier release began',
  backups: 'schedules, retention, copies off the site, and single keys',
  runner: 'gateways, modules of Ansible, checks of etcd versions, and `quorate test --lab`',
  bench: 'the practice cluster, the stand-in and the in-memory cluster, compared with what they imitate',
  long: 'the integration tests that take too long for CI, such as the comparisons with Ansible',
};

/** One call of vitest, whose result is kept as a whole. */
export interface Job {
  /** The path of a test file, or the name of a step that runs as one job. */
  readonly name: string;
  readonly part: string;
  readonly vitestArgs: readonly string[];
  /** The test files that it runs. */
  readonly files: readonly string[];
  /** Its share of the queue: two places if it needs much of the processor, and none if it mostly sleeps. */
  readonly places: 0 | 1 | 2;
  /** The length of its source, which stands in for its time until that is known. */
  readonly size: number;
}

const NEED_ROOM = [
  // It has two practice clusters at a time.
  'test/e2e/full/bench/two-labs.test.ts',
  // It asserts how long writes pause.
  'test/e2e/full/bcm/playbooks.test.ts',
  // Its 200 hosts must all log in within the limit of one login.
  'test/e2e/full/runner/gateways.test.ts',
];

/** This file is short, but it sleeps for longer than any other one runs. */
const SLOW_SITE = 'test/e2e/full/bcm/slow-site.test.ts';

export function jobsOf(part: string): readonly Job[] {
  if (part !== 'long') return globSync(`test/e2e/full/${part}/*.test.ts`).map(path => fileJob(part, 'full', path));
  const files = globSync('test/**/*.long.test.ts');
  return [{ name: 'long', part, vitestArgs: ['--project', 'long'], files, places: 2, size: 0 }];
}

/** The part of a sweep is its folder directly below `test`. */
export function sweepJobs(): readonly Job[] {
  return globSync('test/**/*.sweep.test.ts').map(path => fileJob(path.split('/')[1] ?? '', 'sweeps', path));
}

function fileJob(part: string, project: string, path: string): Job {
  const source = readFileSync(path, 'utf8');
  const vitestArgs = ['--project', project, path];
  return { name: path, part, vitestArgs, files: [path], places: placesOf(path, source), size: source.length };
}

function placesOf(path: string, source: string): Job['places'] {
  if (path === SLOW_SITE) return 0;
  // A control plane keeps most of a core busy.
  return source.includes('describeWithKubernetes') || NEED_ROOM.includes(path) ? 2 : 1;
}
