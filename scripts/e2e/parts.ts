// The parts of `npm run e2e:full`, and the jobs of which they consist. Most parts are folders of test/e2e/full.
import { globSync, readFileSync } from 'node:fs';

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
  ci: 'the steps of `.ci/run` that start real programs',
};

/** One call of vitest, whose result is kept as a whole. */
export interface Job {
  /** The path of a test file, or the name of a step that runs as one job. */
  readonly name: string;
  readonly part: string;
  readonly vitestArgs: readonly string[];
  /** A heavy job counts as two, so it never runs beside another heavy one. */
  readonly isHeavy: boolean;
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

/** This file is short, but its slow hosts make it take several times as long as any other. */
const SLOW_SITE = 'test/e2e/full/bcm/slow-site.test.ts';

export function jobsOf(part: string): readonly Job[] {
  if (part === 'long') return [stepJob(part, 'long')];
  if (part !== 'ci') return globSync(`test/e2e/full/${part}/*.test.ts`).map(path => fileJob(part, 'full', path));
  const steps = ['smoke', 'main-job', 'integration'].map(name => stepJob(part, name));
  return [...steps, ...globSync('test/e2e/*.test.ts').map(path => fileJob(part, 'e2e', path))];
}

function stepJob(part: string, name: string): Job {
  return { name, part, vitestArgs: ['--project', name], isHeavy: ['integration', 'long'].includes(name), size: 0 };
}

function fileJob(part: string, project: string, path: string): Job {
  const source = readFileSync(path, 'utf8');
  // A control plane keeps most of a core busy.
  const isHeavy = source.includes('describeWithKubernetes') || NEED_ROOM.includes(path);
  const size = path === SLOW_SITE ? Number.MAX_SAFE_INTEGER : source.length;
  return { name: path, part, vitestArgs: ['--project', project, path], isHeavy, size };
}
