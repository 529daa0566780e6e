// The parts of `npm run e2e:full`. Each but `memory` is a folder of test/e2e/full.

/** What each part shows. They start in this order, so those with the shortest files come last. */
export const PARTS: Readonly<Record<string, string>> = {
  kubeadm: 'failures on a real control plane, and routine changes on Kubernetes 1.30',
  'kubeadm-sites': "unusual control planes, copies off the site, and BCM's API servers under a real kubelet",
  status: 'advice that is followed to its end, and the alert rules',
  bcm: 'provisioning, two head nodes, restores, updates and unusual sites',
  safety: 'guards, locks, resume, and a sample of the campaigns',
  systemd: 'other installations, sudo, a real API server, harmful changes and foreign clusters',
  install: 'releases, npm, the first run, the tutorial, and runs that an earlier release began',
  backups: 'schedules, retention, copies off the site, and single keys',
  runner: 'gateways, modules of Ansible, checks of etcd versions, and `quorate test --lab`',
  bench: 'the practice cluster, the stand-in and the in-memory cluster, compared with what they imitate',
  memory: 'more sizes, kills, seeds and pairs of faults on the in-memory cluster',
};

/** These run a sample of their combinations in the step `slow`, and a larger one in the part `memory`. */
const IN_MEMORY = [
  'test/playbooks/maintenance/{kills,rotate-authority}.slow.test.ts',
  'test/playbooks/{platforms,restore-outage,resume,shipped-tests}.slow.test.ts',
  'test/diagnosis/{pairs,replay}.slow.test.ts',
  'test/playbooks/proof/drawn-playbooks.slow.test.ts',
  'test/playbooks/proof/property.slow.test.ts',
  'test/playbooks/bcm/{open-questions,restarts}.slow.test.ts',
  'test/playbooks/past/{histories,next-commands,slips}.slow.test.ts',
  'test/cli/status/handing-over.slow.test.ts',
  'test/compatibility/playbooks.slow.test.ts',
  'test/docs/article.slow.test.ts',
];

export const patternsOf = (part: string): readonly string[] =>
  part === 'memory' ? IN_MEMORY : [`test/e2e/full/${part}/*.test.ts`];

export const hasControlPlane = (part: string): boolean => part.startsWith('kubeadm');

/** The one file that has two practice clusters at a time. */
export const TWO_LABS = 'test/e2e/full/bench/two-labs.test.ts';
