// Compares the hosts and cmsh before and after a run, and finds the differences that its question has not announced.
import { posix } from 'node:path';
import { renderPlannedChanges } from '../../src/cli/output/planned-changes.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

/** etcd writes to its data all the time. Wipes and restores are compared in announcements.ts. */
const DATA = /(?<!\.aside.*)\/member(\/|$)/;

/** Returns everything that a run can change, as a text by its name. */
function stateOf(cluster) {
  const state = new Map();
  for (const machine of [cluster.machine('headnode'), ...cluster.nodes]) {
    const { name, disk } = machine;
    for (const { path, entry } of disk.allFiles())
      if (!DATA.test(path) && entry.kind !== 'directory')
        state.set(
          `file ${disk.isShared(path) ? 'shared' : name} ${path}`,
          `${entry.mode} ${entry.owner} ${entry.text}`,
        );
    for (const [unit, pid] of machine.pids) state.set(`process ${name} ${unit}`, String(pid));
    for (const unit of machine.enabledUnits) state.set(`enabled ${name} ${unit}`, 'yes');
    if (machine.server) for (const [flag, value] of machine.etcdFlags) state.set(`flag ${name} ${flag}`, value);
  }
  for (const [mode, objects] of Object.entries(cluster.bcm?.state.objects ?? {}))
    for (const { name, ...values } of objects) state.set(`cmsh ${mode} ${name}`, JSON.stringify(values));
  return state;
}

const differing = (a, b) => [...new Set([...a.keys(), ...b.keys()])].filter(name => a.get(name) !== b.get(name));

/** Returns the words that the plan must have for a difference, besides a step for the task that has caused it. */
function wordsFor(difference, before, after) {
  const [kind, host, subject] = difference.split(' ');
  const [old, now] = [before.get(difference), after.get(difference)];
  if (kind === 'cmsh') return old === undefined || now === undefined ? [subject] : [];
  if (kind === 'file') return now === undefined && /\/etcd-.*\d{14}$/.test(subject) ? [posix.basename(subject)] : [];
  const staysMember = before.has(`flag ${host} name`) && after.has(`flag ${host} name`);
  // The flags `initial-…` matter only for the first start of a member.
  if (kind !== 'flag' || !staysMember || subject.startsWith('initial-')) return [];
  return [subject, old, now].filter(word => word !== undefined);
}

/** Returns the text that a person sees above the question. */
export function announcementIn(events, columns = 999) {
  const confirmedAt = events.findIndex(({ type }) => type === 'confirmed');
  const texts = events.slice(0, confirmedAt).map(event => {
    if (event.type === 'warning') return event.message;
    return event.type === 'planned-changes'
      ? renderPlannedChanges(event.steps, { ...event, isBrief: true, columns })
      : '';
  });
  return confirmedAt === -1 ? undefined : texts.filter(Boolean).join('\n');
}

/** Runs a playbook. `unannounced` is undefined if it has asked nothing. */
export async function runAndCompare(cluster, playbook, inputs, options) {
  const before = stateOf(cluster);
  /** By difference, the last task that had begun a change when it appeared. A platform may act much later. */
  const causes = new Map();
  let [known, task] = [before, undefined];
  const look = () => {
    const now = stateOf(cluster);
    for (const name of differing(known, now)) causes.set(name, task);
    known = now;
  };
  const at = ({ event }) => {
    if (event?.type !== 'changing') return;
    look();
    task = event.where;
  };
  const run = await runOn(cluster, playbook, inputs, { ...options, at });
  look();
  const shown = announcementIn(run.events);
  if (shown === undefined) return { run };
  const { steps } = run.events.find(({ type }) => type === 'planned-changes');
  const isListed = where =>
    steps.some(step => step.task === where.task && step.within.join().startsWith(where.within.join()));
  const unannounced = differing(before, known).flatMap(name => {
    const cause = causes.get(name);
    if (cause && !isListed(cause)) return `${name}, by “${cause.name}”`;
    return wordsFor(name, before, known).some(word => !shown.includes(word)) ? `${name}, which is not named` : [];
  });
  return { run, shown, unannounced };
}
