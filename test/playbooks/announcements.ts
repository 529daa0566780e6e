// Compares the stops, restarts and wipes that the in-memory cluster undergoes with what the plan above the prompt names.
import { expect } from 'vitest';
import { runOn } from '../support/memory-cluster/runs.ts';
import { announcementIn } from './differences.ts';

/** The process or the boot of each thing that a run can interrupt, by the words that would announce it. */
function identities(cluster) {
  return new Map(
    [cluster.machine('headnode'), ...cluster.nodes].flatMap(({ name, pids, etcdUnit, bootId, server }) => [
      [
        `(stop|restart)s? (and disable )?(etcd|etcd and the API server|everything) on [\\w, ]*${name}|Reboot ${name}|${name}[\\w, ]* restarts?\\b`,
        server?.isReady ? pids.get(etcdUnit) : undefined,
      ],
      [
        `(stop|start)s? (etcd and )?(the API server( of Kubernetes)?|everything) on [\\w, ]*${name}|Reboot ${name}|disks of ${name} would be wiped`,
        pids.get('kube-apiserver.service'),
      ],
      [`disks of ${name} would be wiped|restart everything on [\\w, ]*${name}|Reboot ${name}`, bootId],
    ]),
  );
}

/** Like `runOn`, but fails if a run that was confirmed interrupts something that it has not announced. */
export async function runAsAnnounced(cluster, playbook, inputs, options) {
  const before = identities(cluster);
  const run = await runOn(cluster, playbook, inputs, options);
  const shown = announcementIn(run.events);
  if (shown === undefined) return run;
  const after = identities(cluster);
  for (const [words, identity] of before)
    if (identity !== undefined && after.get(words) !== identity) expect(shown).toMatch(new RegExp(words, 'i'));
  expect(shown, 'a step that is carried out reads "allowed"').not.toMatch(/ refused$/m);
  return run;
}
