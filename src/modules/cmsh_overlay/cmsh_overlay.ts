import { shellCommand } from '../../core/manual-steps.ts';
import type { UnknownState } from '../../core/module.ts';
import { converge } from '../../core/module.ts';
import { Mismatch, PARAMETERS } from '../../core/modules/mismatch.ts';
import { change, Unreadable } from '../../platforms/bcm/client/cmsh.ts';
import { runChecked } from '../common/run-checked.ts';
import { commitResult, compareOverlays, type State } from './compare.ts';
import { contradictions } from './desired.ts';
import { START_COMMANDS } from './failed-units.ts';
import { params, returns } from './schema.ts';

export const cmshOverlay = converge<typeof params, typeof returns, State>({
  name: 'cmsh_overlay',
  summary: "Configures BCM's configuration overlays, and the options of their roles, through cmsh.",
  description: [
    'Runs on the active head node. Settings that are omitted stay unchanged. All changes are made in **one** commit, so that a node that moves',
    'between overlays is restarted only once (section 6.5 of the article). The result is verified with a new cmsh process, because exit statuses and',
    'messages of cmsh are not reliable.',
    '',
    'New options for etcd are tried on a scratch etcd before the commit, and the run waits until BCM has restarted the members with them.',
    'For the other effects of a commit, wait with `systemd_check` and `etcd_health`. The guards expect those that the transcripts in the',
    'article show:',
    '- When a node gains the etcd role, BCM restarts etcd on **all other nodes with the role, at the same moment** (6.3).',
    '- When a node loses the role, BCM stops its etcd (5.1).',
    '- When the role of a node comes from another overlay or has other options, BCM restarts only its etcd (6.5).',
    '',
    'No source says whether the other members keep running when a node loses the role. The plan announces that they may restart, later tasks',
    'wait for them if they do, and the run does not end within 40 s of that commit. No verdict depends on it.',
    '',
    'A missing overlay is created by cloning another one. The clone keeps the priority and roles, but has no nodes, categories or head nodes, so it',
    'applies only where you say. The task fails for nodes that BCM does not know, and for nodes whose role would still come from a source with a',
    'higher priority.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Start node003 as a learner (6.3)',
      yaml: [
        '- etcd_site:',
        '  register: site',
        '- cmsh_overlay:',
        '    overlays:',
        '      - name: kube-default-etcd-learners',
        '        clone_from: kube-default-etcd',
        '        priority: 510',
        '        all_head_nodes: false',
        '        categories: []',
        '        nodes: [node003]',
        '        roles:',
        '          - name: etcd::host',
        '            options: "{{ site.learner_options }}"',
      ].join('\n'),
    },
    {
      title: 'Move it to the default overlay (6.5)',
      yaml: [
        '- cmsh_overlay:',
        '    overlays:',
        '      - name: kube-default-etcd-learners',
        '        nodes_absent: [node003]',
        '      - name: kube-default-etcd',
        '        nodes_present: [node003]',
      ].join('\n'),
    },
    {
      title: 'Read an overlay',
      yaml: ['- cmsh_overlay:', '    overlays:', '      - name: kube-default-etcd', '  register: seen'].join('\n'),
    },
  ],
  guarded: true,
  lint: given => contradictions(given.overlays),
  async observe(probe, given, applied) {
    const contradiction = contradictions(given.overlays)[0];
    if (contradiction !== undefined) {
      throw new Mismatch(PARAMETERS, 'invalid-value', contradiction.message, { note: contradiction.hint });
    }
    try {
      // A start is attempted only once. If etcd fails again, the task that waits for it says why.
      return await compareOverlays(probe, applied ? { ...given, started: [] } : given);
    } catch (error) {
      if (error instanceof Unreadable) return { kind: 'unknown', why: error.message } satisfies UnknownState;
      throw error;
    }
  },
  risks: (_given, { risks }) => risks,
  // The only paths that a dry run must assume to have changed.
  writes: (_given, state) => (state?.isOnlyForEtcd ? [] : undefined),
  async apply(host, given, { commands, effects, failed }) {
    if (!failed) await change(host, given.cmsh, commands);
    for (const node of failed ?? []) for (const argv of START_COMMANDS) await runChecked(host.peer(node), argv);
    return commitResult(commands, effects);
  },
  byHand: (given, { host }, { commands, failed }) =>
    failed?.flatMap(node => START_COMMANDS.map(argv => ({ host: node, command: shellCommand(argv) }))) ?? [
      { host, command: shellCommand([given.cmsh, '-c', commands.join('; ')]) },
    ],
  // The next cmsh process sees a commit at once, unless CMDaemon is busy.
  settleMs: () => 30_000,
});
