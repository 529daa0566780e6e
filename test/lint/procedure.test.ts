// Sound procedures, and each of them with one mistake: lint reports that mistake, at its task, and nothing else.
import { describe, expect, test } from 'vitest';
import { positionOf } from '../../src/core/source.ts';
import { validators } from '../../src/generated/validators.js';
import { lint } from '../../src/lint/lint.ts';
import { modules } from '../../src/modules/index.ts';

const on = (node: string, task: string): string => `${task}, delegate_to: ${node}`;
const overlays = (...entries: string[]): string => `cmsh_overlay: { overlays: [{ ${entries.join(' }, { ')} }] }`;
const VOTERS = 'name: kube-default-etcd';
const LEARNERS = 'name: kube-default-etcd-learners';
const JOIN = "roles: [{ name: 'etcd::host', options_present: [--initial-cluster-state=existing] }]";
const COPY = '/cm/shared/etcd-backups/node003/etcd';

/** Each is one line, and about node003. A word such as `stop:node002` is the same task for another node. */
const tasks: Readonly<Record<string, string>> = {
  health: 'etcd_health: {}',
  snapshot: 'etcd_snapshot: {}',
  add: "etcdctl_member: { name: node003, peer_url: 'https://10.141.0.3:2380', state: learner }",
  join: overlays(`${LEARNERS}, clone_from: kube-default-etcd, priority: 510, nodes: [node003], ${JOIN}`),
  wait: 'wait_for_learner: { name: node003 }',
  promote: 'etcdctl_member: { name: node003, state: voter }',
  move: overlays(`${LEARNERS}, nodes_absent: [node003]`, `${VOTERS}, nodes_present: [node003]`),
  remove: 'etcdctl_member: { name: node003, state: absent }',
  leave: overlays(`${VOTERS}, nodes_absent: [node003]`),
  enter: overlays(`${VOTERS}, nodes_present: [node003]`),
  return: `${overlays(`${VOTERS}, nodes_present: [node003]`)}, allow: [voters-down]`,
  cancel: overlays(`${LEARNERS}, nodes_absent: [node003]`),
  active: on('node003', 'systemd_check: { unit: etcd }'),
  inactive: on('node003', 'systemd_check: { unit: etcd, state: inactive }'),
  stop: on('node003', 'systemd_service: { name: etcd, state: stopped }'),
  start: on('node003', 'systemd_service: { name: etcd, state: started }'),
  restart: on('node003', 'systemd_service: { name: etcd, state: restarted }'),
  wipe: on('node003', 'directory: { path: /var/lib/etcd, state: empty }'),
  copy: on('node003', `rsync_dir: { src: /var/lib/etcd, dest: ${COPY}, marker: write }`),
  restore: on('node003', `rsync_dir: { src: ${COPY}, dest: /var/lib/etcd, marker: check }`),
  lead: 'etcd_move_leader: { to: node003 }',
  two: 'etcd_health: { voters: 2 }',
  three: 'etcd_health: { voters: 3 }',
  one: 'etcd_health: { voters: 1 }',
  final: 'etcd_health: { learners: 0 }',
  look: 'etcd_status: {}',
  script: 'command: /opt/start-etcd',
};

type Change = readonly [from: string, to: string];

/** The findings, each as `severity code word`. `change` is made in the task that is marked with `*`. */
async function findingsIn(procedure: string, [from, to]: Change = ['', '']) {
  const words = procedure.split(' ');
  const lines = words.map(word => {
    const [name = '', node = 'node003'] = word.replace('*', '').split(':');
    const task = String(tasks[name])
      .replaceAll('node003', node)
      .replace('.0.3', `.0.${node.at(-1)}`);
    return `    - { ${word.startsWith('*') ? task.replace(from, to) : task} }\n`;
  });
  const text = `- hosts: headnode\n  tasks:\n${lines.join('')}`;
  const world = { modules: new Map(modules.map(module => [module.name, module])), validators };
  const findings = await lint(['play.yml'], { ...world, readFile: path => (path === 'play.yml' ? text : undefined) });
  return findings.map(({ severity, code, span, message, hint }) => {
    const word = span && words[positionOf(span.source, span.start).line - 3];
    return { summary: `${severity} ${code} ${word}`, message, hint };
  });
}

const summaries = async (procedure: string, change?: Change) =>
  (await findingsIn(procedure, change)).map(({ summary }) => summary);

const ADD = 'health snapshot add snapshot join active wait promote health move final';
const REMOVE = 'health snapshot leave inactive remove wipe health';
const BACKUP = 'health snapshot stop copy start health';
const forNode = (procedure: string, node: string): string => procedure.replaceAll(/\w+/g, `$&:${node}`);
const marked = (procedure: string, word: string): string => procedure.replace(word, `*${word}`);

test.each([
  ADD,
  REMOVE,
  BACKUP,
  'inactive wipe snapshot add snapshot join active health wait move active wait promote final',
  `${ADD} ${forNode(ADD, 'node004')}`,
  `${forNode(ADD, 'node004')} ${REMOVE}`,
  `${REMOVE} ${ADD}`,
  'two snapshot remove leave inactive one',
  `two ${ADD} three`,
  'snapshot leave inactive copy restore snapshot return active health',
  'inactive restore snapshot return active health',
  'wait promote health move health',
  'cancel remove wipe health',
  'snapshot leave remove health',
  'health restart restart:node002 health',
  'start health',
  'snapshot add script wait promote health',
])('lint finds nothing in the correct procedure: %s', async procedure =>
  expect(await summaries(procedure)).toEqual([]),
);

test.each([
  ['snapshot add join active wait promote move', 'warning missing-snapshot join'],
  ['snapshot join add active wait promote move', 'warning unprepared-start join'],
  ['snapshot join active wait promote move', 'warning unprepared-start join'],
  ['snapshot add snapshot enter active wait promote', 'warning unprepared-start enter'],
  ['snapshot add snapshot join move wait promote', 'warning unprepared-start move'],
  ['snapshot add snapshot join active promote move', 'warning unwatched-promotion promote'],
  ['snapshot add snapshot join wait move promote', 'warning unwatched-promotion promote'],
  ['snapshot add snapshot wait join wait promote move', 'error impossible-step wait'],
  ['snapshot add wait promote', 'warning impossible-step wait'],
  ['snapshot add snapshot join wait move', 'warning unfinished-procedure add'],
  ['snapshot add snapshot join wait final promote move', 'warning impossible-step final'],
  ['snapshot add snapshot join wait lead promote move', 'warning impossible-step lead'],
  ['snapshot add snapshot join active wipe wait promote move', 'warning live-data wipe'],
  ['snapshot add snapshot join wait promote cancel enter', 'warning unsafe-overlay cancel'],
  ['snapshot add snapshot join wait promote cancel', 'warning unfinished-procedure cancel'],
  ['snapshot add snapshot join wait promote', 'warning overlay-left join'],
  [`two ${ADD} two`, 'warning impossible-step two'],
  ['snapshot add health add:node004', 'error impossible-step add:node004', 'warning unfinished-procedure add:node004'],
  ['snapshot remove health', 'warning unfinished-procedure remove'],
  ['leave remove health', 'warning missing-snapshot remove'],
  ['snapshot leave inactive', 'warning unfinished-procedure leave'],
  ['snapshot leave health remove', 'warning impossible-step health'],
  ['health snapshot inactive leave remove', 'warning impossible-step inactive'],
  ['snapshot wipe leave remove', 'warning live-data wipe'],
  ['two snapshot leave inactive remove', 'error refused-change leave'],
  ['one snapshot remove leave', 'error refused-change remove'],
  ['snapshot leave remove health lead', 'error impossible-step lead'],
  ['snapshot lead leave remove', 'warning refused-change leave'],
  [`snapshot leave inactive remove ${ADD}`, 'warning unprepared-start join'],
  ['health stop wipe start health', 'warning unprepared-start start'],
  ['health snapshot copy', 'warning live-data copy'],
  ['snapshot leave copy snapshot return', 'warning live-data copy'],
  ['health stop wipe copy restore start', 'warning unusable-copy copy'],
  ['health stop copy start health stop restore start', 'warning unusable-copy restore'],
  ['snapshot leave inactive copy restore snapshot enter', 'warning refused-change enter'],
  ['health stop stop:node002 start start:node002', 'error refused-change stop:node002'],
  ['health stop start stop:node002 start:node002', 'warning refused-change stop:node002'],
  [
    `${forNode('snapshot add snapshot join wait', 'node004')} leave remove health promote:node004 move:node004`,
    'warning removed-before-added remove',
  ],
])('the procedure "%s" gets the finding: %s', async (procedure, ...expected) =>
  expect(await summaries(procedure)).toEqual(expected),
);

test.each<[procedure: string, word: string, change: Change, code: string]>([
  [ADD, 'move', ['nodes_present', 'nodes'], 'unsafe-overlay'],
  [ADD, 'join', ['510', '400'], 'unsafe-overlay'],
  [ADD, 'join', ['existing', 'new'], 'unprepared-start'],
  [ADD, 'add', ['2380', '2379'], 'wrong-peer-url'],
  [ADD, 'add', [':2380', ''], 'wrong-peer-url'],
  [ADD, 'add', ['https', 'http'], 'wrong-peer-url'],
  [ADD, 'add', ['10.141.0.3', 'node004'], 'wrong-peer-url'],
  [ADD, 'promote', ['state', "peer_url: 'https://10.141.0.4:2380', state"], 'wrong-peer-url'],
  [ADD, 'wait', [' }', ' }, ignore_errors: true'], 'ignored-failure'],
  [ADD, 'active', [', delegate_to: node003', ''], 'wrong-node'],
  [ADD, 'active', ['node003', 'node002'], 'wrong-node'],
  [ADD, 'active', ['etcd', 'etcd, timeout: 0'], 'impossible-step'],
  [REMOVE, 'snapshot', ['{}', '{ directory: /var/lib/etcd/backup }'], 'unusable-copy'],
  ['inactive restore start health', 'restore', ['backups/node003', 'backups/node002'], 'unusable-copy'],
])('the procedure "%s", with its step %s changed by %j, gets the warning %s', async (procedure, word, change, code) => {
  expect(await summaries(marked(procedure, word), change)).toEqual([`warning ${code} *${word}`]);
});

// A step that only resembles the one that a procedure needs does not count, and one that resembles a mistake is none.
const TIGHT_ADD = 'snapshot add snapshot join *wait promote move';
const TWO_REMOVALS = 'snapshot leave remove *health leave:node002 remove:node002';
const REPLACEMENT = `*health snapshot leave inactive remove look ${forNode('add snapshot join wait promote move', 'node004')}`;
const snapshotIn = (directory: string): Change => ['{}', `{ directory: ${directory} }`];

test.each<[procedure: string, change: Change, code: string, isReported: boolean]>([
  [TIGHT_ADD, ['node003', 'node004'], 'unwatched-promotion', true],
  [TIGHT_ADD, ['wait_for_learner', 'wait_for_member'], 'unwatched-promotion', true],
  [TIGHT_ADD, [' }', ' }, when: false'], 'unwatched-promotion', true],
  [TIGHT_ADD, [' }', ' }, check_mode: true'], 'unwatched-promotion', false],
  ['snapshot add snapshot join wait *restart promote move', ['', ''], 'unwatched-promotion', true],
  ['snapshot add snapshot join wait *restart promote move', ['node003', 'node002'], 'unwatched-promotion', false],
  ['*snapshot leave remove', ['{}', '{}, check_mode: true'], 'missing-snapshot', true],
  ['leave remove *snapshot', ['', ''], 'late-snapshot', true],
  ['snapshot leave remove *snapshot', ['', ''], 'late-snapshot', false],
  ['snapshot add *snapshot', ['{}', '{ member: node003 }'], 'learner-snapshot', true],
  ['snapshot add *snapshot', ['{}', '{ member: node002 }'], 'learner-snapshot', false],
  ['*snapshot', snapshotIn('/tmp'), 'unusable-copy', true],
  ['*snapshot', snapshotIn('/dev/shm/etcd'), 'unusable-copy', true],
  ['*snapshot', snapshotIn('/run/backup'), 'unusable-copy', true],
  ['*snapshot', snapshotIn('/tmp-backups'), 'unusable-copy', false],
  ['*snapshot', snapshotIn('/cm/shared/tmp'), 'unusable-copy', false],
  ['health stop copy start health stop *restore start', ['check', 'check, on_stale: leave'], 'unusable-copy', false],
  ['health stop copy lead:node002 *restore start', ['', ''], 'unusable-copy', true],
  ['health stop copy *restore start', ['backups/node003', 'backups/other'], 'unusable-copy', true],
  ['health stop copy *restore start', ['/etcd,', '/etcd/,'], 'unusable-copy', false],
  ['snapshot leave inactive copy remove *restore', ['', ''], 'unusable-copy', true],
  ['snapshot leave *inactive copy', ['node003', 'node002'], 'live-data', true],
  ['snapshot leave *inactive copy', ['unit: etcd', 'unit: etcd-exporter'], 'live-data', true],
  ['snapshot leave *inactive copy', ['unit: etcd', 'unit: etcd.service'], 'live-data', false],
  ['health *stop restore start', ['node003', 'node002'], 'live-data', true],
  ['health *wipe', ['empty', 'present'], 'live-data', false],
  ['health *wipe', ['/var/lib/etcd', '/var/lib/kubelet'], 'live-data', false],
  ['snapshot leave *inactive remove', ['inactive', 'inactive, timeout: 0'], 'impossible-step', true],
  ['snapshot leave *inactive remove', ['inactive', 'inactive, timeout: 1'], 'impossible-step', false],
  ['health stop *inactive start', ['inactive', 'inactive, timeout: 0'], 'impossible-step', false],
  ['snapshot add *final', ['learners: 0', 'learners: 1'], 'impossible-step', false],
  ['three snapshot leave remove *three', ['', ''], 'impossible-step', true],
  ['three snapshot leave remove *three', ['3', '2'], 'impossible-step', false],
  ['snapshot lead *leave remove', ['] }] }', '] }] }, allow: [leader]'], 'refused-change', false],
  ['snapshot lead *leave remove', ['] }] }', '] }] }, allow: [voters-down]'], 'refused-change', true],
  ['snapshot *lead leave remove', ['to:', 'away_from:'], 'refused-change', false],
  [TWO_REMOVALS, ['', ''], 'unverified-change', false],
  [TWO_REMOVALS, ['etcd_health', 'ping'], 'unverified-change', true],
  ['snapshot leave remove *remove', ['', ''], 'unverified-change', false],
  [REPLACEMENT, ['', ''], 'removed-before-added', true],
  [REPLACEMENT, ['{}', '{}, ignore_errors: true'], 'removed-before-added', false],
  [REPLACEMENT, ['etcd_health', 'ping'], 'removed-before-added', false],
])('"%s", with its marked step changed by %j, gets %s: %s', async (procedure, change, code, isReported) => {
  const codes = (await summaries(procedure, change)).map(summary => summary.split(' ')[1]);
  expect(codes.filter(one => /yaml|unknown-|invalid-/.test(one))).toEqual([]);
  expect(codes.includes(code)).toBe(isReported);
});

describe('the message and hint of a finding', () => {
  test('name the missing step and the shipped playbook', async () => {
    expect(await findingsIn('snapshot remove')).toMatchObject([
      {
        message: 'node003 is removed but keeps its etcd role, so BCM keeps starting it',
        hint: 'take it out of its overlay: `cmsh_overlay` with `nodes_absent`; or use the shipped playbook: quorate run remove-member -e node=node003',
      },
    ]);
  });

  test('advise adding a learner first if no task adds the promoted member', async () => {
    const [finding] = await findingsIn('snapshot promote join active health move');
    expect(finding?.hint).toContain('add it with `state: learner` first');
  });

  test('ask whether `src` and `dest` are swapped for a backup into the data directory', async () => {
    const [finding] = await findingsIn('health stop *restore start', ['check', 'write']);
    expect(finding?.hint).toContain('are `src` and `dest` swapped?');
  });

  test('advise one name per item if an item lists several nodes', async () => {
    const [finding] = await findingsIn(marked(ADD, 'join'), ['[node003]', "['node002,node003']"]);
    expect(finding).toMatchObject({
      message: "`overlays.0.nodes.0` of cmsh_overlay must be one name, not 'node002,node003'",
      hint: 'write one name per item: [node002, node003]',
    });
  });
});

describe('a learner that BCM starts without the option for joining', () => {
  test('is reported after a task whose effect on the overlays is not known', async () => {
    expect(await summaries(`script ${marked(ADD, 'join')}`, [`, ${JOIN}`, ''])).toEqual([
      'warning unprepared-start *join',
    ]);
  });

  test('is not reported if such a task may have started it', async () => {
    expect(await summaries('health snapshot add script snapshot enter active wait promote final')).toEqual([]);
  });
});
