// Draws playbooks that nobody wrote: any order of stops, starts, scripts, files and changes of the membership.
import { basename, dirname } from 'node:path';
import * as fc from 'fast-check';
import { MACHINES } from '../../../src/stage/stage.ts';
import { EFFECTS, TUNE } from './hidden-effects.ts';

const HARMFUL_LINE = '# harmful';
const HARMFUL_MODE = '0745';

/** True if a task has marked etcd's file of authorities. A test then gives it the harmful effect of its case. */
export const isSpoiled = (disk, file) =>
  disk.text(file)?.includes(HARMFUL_LINE) ||
  [file, dirname(file)].some(path => disk.find(path)?.mode === Number.parseInt(HARMFUL_MODE, 8));

export const spoilsFile = text => text.includes(HARMFUL_LINE) || text.includes(HARMFUL_MODE);

/** The tasks with which each module gives a file a new text, or else gives it or its folder a new mode. */
const WRITERS = {
  copy: (dest, content) => [{ copy: { dest, content } }],
  template: (dest, text) => [{ template: { src: `${import.meta.dirname}/text.j2`, dest }, vars: { text } }],
  file: (path, _, mode) => [{ file: { path, mode } }],
  directory: (path, _, mode) => [{ directory: { path: dirname(path), mode } }],
  rsync_dir: (path, content) => [
    { rsync_dir: { src: dirname(path), dest: '/srv/staged' } },
    { copy: { dest: `/srv/staged/${basename(path)}`, content } },
    { rsync_dir: { src: '/srv/staged', dest: dirname(path) } },
  ],
};

const step = fc.record({
  action: fc.constantFrom('stop', 'stop', 'start', 'restart', 'reboot', 'script', 'script', 'file', 'file', 'pause'),
  isHarmful: fc.boolean(),
  writer: fc.constantFrom(...Object.keys(WRITERS)),
  place: fc.constantFrom('task', 'task', 'task', 'handler', 'block with rescue', 'rescue'),
});

const playOnMembers = fc.record({
  hosts: fc.constantFrom('one at a time', 'one at a time', 'all at once', 'the first', 'the newest'),
  steps: fc.array(step, { minLength: 1, maxLength: 4 }),
  lastStart: fc.constantFrom('plain', 'plain', 'if true', 'if false', 'left out'),
});

const playOnHead = fc.record({
  change: fc.constantFrom('add-member', 'remove-member', 'migrate-member', 'rolling-restart', 'removal by the module'),
});

export const drawnCases = fc.record({
  platform: fc.constantFrom(...MACHINES),
  voters: fc.constantFrom(1, 3, 3, 3, 4),
  effect: fc.constantFrom('harmless', ...EFFECTS),
  plays: fc.array(fc.oneof({ arbitrary: playOnMembers, weight: 3 }, playOnHead), { minLength: 1, maxLength: 3 }),
  /** The number of starts and ends of changes after which the run is killed. */
  killedAfter: fc.option(fc.nat(14), { freq: 2, nil: undefined }),
});

/** Returns the tasks of a step. Those before the last one only prepare it. */
function tasksOf({ action, isHarmful, writer, when }, { platform, effect, file }) {
  const state = { stop: 'stopped', start: 'started', restart: 'restarted' }[action];
  const switching = platform === 'kubeadm' ? { etcd_pod: { state } } : { systemd_service: { name: 'etcd', state } };
  if (when)
    return [
      { command: 'test -e /tmp', register: 'tested' },
      { ...switching, when },
    ];
  if (state) return [switching];
  if (action === 'reboot') return [{ reboot: {} }];
  if (action === 'pause') return [{ pause: { seconds: 8 } }];
  const [line, mode] = isHarmful ? [HARMFUL_LINE, HARMFUL_MODE] : ['# harmless', '0775'];
  if (action === 'file') return WRITERS[writer](file.path, `${file.text}\n${line}\n`, mode);
  return [{ command: { cmd: `${TUNE} ${isHarmful ? effect : 'harmless'}`, repeatable: true } }];
}

/** Returns the play's last stop, unless a start follows it. */
function openStopOf({ steps = [] }) {
  const last = steps.findLast(({ action }) => action === 'stop' || action === 'start');
  return last?.action === 'stop' ? last : undefined;
}

export const forgetsStart = play => openStopOf(play) !== undefined && ['if false', 'left out'].includes(play.lastStart);

function playOnMembersOf({ hosts, steps, lastStart }, members, site) {
  const [tasks, handlers] = [[], []];
  const stop = openStopOf({ steps });
  const when = { 'if true': 'tested.rc == 0', 'if false': 'tested.rc != 0' }[lastStart];
  const all = stop && lastStart !== 'left out' ? [...steps, { action: 'start', place: stop.place, when }] : steps;
  for (const [i, drawn] of all.entries()) {
    const ofStep = tasksOf(drawn, site);
    tasks.push(...ofStep.slice(0, -1));
    const task = { name: `${drawn.action} ${i}`, ...ofStep.at(-1) };
    const note = { debug: { msg: 'note' } };
    if (drawn.place === 'task') tasks.push(task);
    if (drawn.place === 'block with rescue') tasks.push({ block: [task], rescue: [note] });
    if (drawn.place === 'rescue') tasks.push({ block: [{ fail: { msg: 'on purpose' } }], rescue: [task] });
    if (drawn.place !== 'handler') continue;
    handlers.push(task);
    tasks.push({ ...note, changed_when: true, notify: task.name });
    if (drawn.action === 'stop') tasks.push({ meta: 'flush_handlers' });
  }
  const pattern = { 'the first': members[0], 'the newest': members.at(-1) }[hosts] ?? 'etcd_members';
  return { hosts: pattern, order: 'leader_last', ...(hosts === 'one at a time' && { serial: 1 }), tasks, handlers };
}

/** Under BCM, the node must also lose its role, or no other member could join. */
export function removalOf(node, platform) {
  const overlays = [{ name: 'kube-default-etcd', nodes_absent: [node] }];
  const stop = platform === 'bcm' ? [{ cmsh_overlay: { overlays } }] : [];
  return [{ etcd_move_leader: { away_from: node } }, ...stop, { etcdctl_member: { name: node, state: 'absent' } }];
}

/** Returns the tasks of a change, and the members after it. */
function changeOf(change, members, spare, platform) {
  const call = (inputs = {}) => [{ include_procedure: change, inputs }];
  const [node, others] = [members.at(-1), members.slice(0, -1)];
  if (change === 'add-member' && spare) return [call({ node: spare, even: true }), [...members, spare]];
  if (change === 'migrate-member' && spare) return [call({ from: node, to: spare }), [...others, spare]];
  if (change === 'remove-member' && members.length > 2) return [call({ node }), others];
  if (change === 'removal by the module' && members.length > 2) return [removalOf(node, platform), others];
  return [[{ include_procedure: 'rolling-restart' }], members];
}

/** Returns the text of a case's playbook, and the members that should serve after it. `file` is one that etcd reads. */
export function playbookOf({ platform, voters, effect, plays }, file) {
  const nodes = ['node001', 'node002', 'node003', 'node004', 'node005'];
  let members = nodes.splice(0, voters);
  const snapshot = { hosts: 'headnode', tasks: [{ etcd_snapshot: { directory: '/root/snapshots' } }] };
  const written = plays.flatMap(play => {
    if (play.steps) return [snapshot, playOnMembersOf(play, members, { platform, effect, file })];
    const [tasks, after] = changeOf(play.change, members, nodes[0], platform);
    const lowers = after.length < members.length;
    if (after.includes(nodes[0])) nodes.shift();
    members = after;
    return [snapshot, { hosts: 'headnode', lowers_fault_tolerance: lowers, tasks }];
  });
  return { text: written.map(play => `- ${JSON.stringify({ ...play, gather_facts: false })}\n`).join(''), members };
}
