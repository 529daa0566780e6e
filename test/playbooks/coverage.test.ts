// `npm run e2e:full` runs every playbook with real programs, on each platform and with each version of etcd that the manual promises.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { FULL } from '../e2e/playbooks/plans.ts';
import { NEED_KUBERNETES, PLAYBOOKS } from './scenarios.ts';

const except = (...some: readonly string[]): readonly string[] => PLAYBOOKS.filter(name => !some.includes(name));

const PROMISED: Readonly<Record<string, readonly string[]>> = {
  'bcm 3.4': except('start-cluster', 'start-api-servers', 'rotate-authority'),
  'bcm 3.5': except('update-etcd', 'rotate-authority'),
  'systemd 3.4': [
    ...[
      'preflight',
      'verify',
      'snapshot',
      'test-restore',
      'defragment',
      'raise-quota',
      'renew-certificate',
      'start-member',
    ],
    ...[
      'extend-to-three',
      'migrate-member',
      'replace-failed-member',
      'backup-member',
      'restore-member',
      'restore-cluster',
      'update-etcd',
    ],
  ],
  'systemd 3.5': ['snapshot', 'test-restore', 'extend-to-three', 'replace-failed-member', 'restore-cluster'],
  'external 3.4': ['verify', 'snapshot', 'test-restore', 'compact', 'defragment', 'move-leader'],
  'local 3.4': ['migrate-member'],
};

/** The files below test/e2e that run playbooks outside of the lanes, by the platform and version of a cluster in them. */
const FILES: Readonly<Record<string, readonly string[]>> = {
  'bcm 3.4': ['restore-cluster.test.ts', 'full/update-etcd.test.ts'],
  'bcm 3.5': ['full/restore-sites.test.ts'],
  'systemd 3.4': ['systemd.test.ts', 'full/systemd.test.ts'],
  'external 3.4': ['full/systemd.test.ts'],
  'local 3.4': ['demo.test.ts'],
};

test.each(Object.entries(PROMISED))('on %s', (place, playbooks) => {
  const planned = FULL.filter(({ kind }) => `${kind.bcm ? 'bcm' : 'systemd'} ${kind.etcd}` === place);
  // A run that is refused does not count.
  const inLanes = planned.flatMap(({ scenario }) => (typeof scenario.end === 'object' ? [] : [scenario.playbook]));
  const texts = (FILES[place] ?? []).map(file => readFileSync(new URL(`../e2e/${file}`, import.meta.url), 'utf8'));
  const isInFile = (playbook: string): boolean => texts.some(text => text.includes(`'${playbook}'`));
  expect(playbooks.filter(playbook => !inLanes.includes(playbook) && !isInFile(playbook))).toEqual([]);
});

test.each(NEED_KUBERNETES)('%s runs on a real control plane', playbook => {
  const text = readFileSync(new URL('../e2e/full/kubeadm-offsite.test.ts', import.meta.url), 'utf8');
  expect(text).toContain(`written('backups', '${playbook} -e')`);
});
