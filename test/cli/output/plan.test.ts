import { expect, test } from 'vitest';
import { manualStepLines } from '../../../src/cli/output/manual-steps.ts';
import { manualTasksOf, planView } from '../../../src/cli/output/plan.ts';
import { renderPlan } from '../../../src/cli/output/plan-text.ts';
import type { RunEvent } from '../../../src/core/event.ts';
import type { Risk, Verdict } from '../../../src/core/guard.ts';
import { refusedVerdict } from '../../../src/core/guard.ts';
import type { SimulationReport } from '../../../src/core/simulation.ts';
import { quorumStatusOf, single, stampEvents, where } from '../../support/run-events.ts';

const access = {};
const promote: Risk = { kind: 'membership', change: 'promote', member: { name: 'node002' }, access };
const restart: Risk = { kind: 'service', effect: 'restart', hosts: ['node001', 'node002'], together: true, access };

const judged = (name: string, verdict: Verdict): RunEvent => ({ type: 'judged', where: where(name), verdict });
const rest = { durationMs: 5, result: {} };
const add = { host: 'node001', command: 'etcdctl member promote 2f', until: 'it is promoted' };

const events: readonly RunEvent[] = [
  { type: 'run-started', run: 'r', playbook: 'p.yml', check: true, inputs: { node: 'node002' }, hosts: ['headnode'] },
  { type: 'membership', moment: 'before', view: single },
  { type: 'ended', where: where('look'), status: 'ok', changes: [], ...rest },
  { type: 'ended', where: where('not needed'), status: 'skipped', changes: [], ...rest },
  judged('promote', {
    kind: 'safe',
    risk: promote,
    reason: 'fault tolerance stays at 0',
    before: quorumStatusOf(1, 1, 1),
    after: quorumStatusOf(2),
  }),
  {
    type: 'ended',
    where: where('promote'),
    status: 'changed',
    changes: [{ what: 'node002', before: 'learner', after: 'voter' }],
    byHand: [add],
    ...rest,
  },
  judged('start', {
    kind: 'interrupts',
    risk: restart,
    reason: 'both restart',
    before: quorumStatusOf(2),
    after: quorumStatusOf(2, 0),
  }),
  { type: 'ended', where: where('start', { item: 'node003' }), status: 'changed', changes: [{ what: 'x' }], ...rest },
  { type: 'ended', where: where('start'), status: 'changed', changes: [{ what: 'x' }], ...rest },
  {
    type: 'planned-changes',
    steps: [{ ...where('promote'), verdict: { kind: 'safe', risk: promote, reason: 'fault tolerance stays at 0' } }],
  },
  { type: 'run-ended', outcome: 'done', durationMs: 9, totals: {}, next: [] },
];

function reportOf(told: readonly RunEvent[]) {
  const view = planView();
  for (const event of stampEvents(told)) view.event(event);
  return view.report();
}

test('the plan report lists every step and loop item, with its verdicts', () => {
  const report = reportOf(events);
  expect(report.steps.map(step => [step.where.name, step.where.item, step.status])).toEqual([
    ['look', undefined, 'ok'],
    ['not needed', undefined, 'skipped'],
    ['promote', undefined, 'changed'],
    ['start', 'node003', 'changed'],
  ]);
  expect(report.steps[2]?.verdicts[0]?.noReturn).toContain('node002 counts towards quorum');
  expect(report.yes).toEqual({ changes: true, allow: [] });
});

test('the printed plan shows the steps, the membership after each, irreversible steps and what must be confirmed', () => {
  const text = renderPlan(reportOf(events));
  expect(text).toContain('would change  promote, headnode\n                node002: learner → voter\n');
  expect(text).toContain('afterwards: 2 voters, 0 learners; quorum 2; fault tolerance 0');
  expect(text).toContain('Cannot be undone\n  promote, headnode: from then on node002');
  expect(text).toContain('1 task not needed');
  expect(text).toContain('run asks to confirm 1 step (or takes --yes)');
});

test('the plan shows how long writes pause, and no pause for a restart that stops no voter', () => {
  const at = (after: Verdict['after'], kind: Verdict['kind'], effect = 'restart') => {
    const verdict = {
      kind,
      risk: { ...restart, effect },
      reason: 'its last start took 40 s',
      before: quorumStatusOf(3),
      ...(after ? { after } : {}),
    };
    const told: RunEvent[] = [
      judged('start', verdict),
      { type: 'ended', where: where('start'), status: 'changed', changes: [], ...rest },
    ];
    return reportOf(told).steps[0]?.verdicts[0]?.interruption;
  };
  expect(at(quorumStatusOf(3, 0), 'interrupts')).toBe('its last start took 40 s');
  expect(at(quorumStatusOf(3, 2), 'safe')).toMatch(/a moment/);
  expect(at(quorumStatusOf(3, 1), 'refused')).toBe('until etcd has restarted on node001, node002');
  expect(at(quorumStatusOf(3, 1), 'refused', 'stop')).toBe('for good');
  expect(at(quorumStatusOf(3), 'safe')).toBeUndefined();
});

test('the plan as manual commands shows the ssh hops, the waits, and the steps without a known command', () => {
  expect(manualStepLines(manualTasksOf(reportOf(events)), 'headnode')).toEqual([
    '# These commands are incomplete. Before you begin, find out how to do the following steps:',
    '#   start (node003)',
    '#',
    '# promote',
    '[root@headnode ~]# ssh node001',
    '[root@node001 ~]# etcdctl member promote 2f',
    '#   again until it is promoted',
    '# start (node003)',
    '#   no known command: m on headnode',
  ]);
});

test('the plan shows a refusal with the --allow that would override it', () => {
  const refused: Verdict = refusedVerdict({ risk: promote }, [{ name: 'voter-down', reason: 'a voter is down' }]);
  const report = reportOf([
    judged('promote', refused),
    { type: 'ended', where: where('promote'), status: 'changed', changes: [{ what: 'x' }], ...rest },
    {
      type: 'run-ended',
      outcome: 'refused',
      durationMs: 1,
      totals: {},
      next: [],
      error: { code: 'guard-refused', message: 'promote: a voter is down' },
    },
  ]);
  expect(report.yes.allow).toEqual(['voter-down']);
  expect(renderPlan(report)).toContain('to accept the risk: --allow voter-down');
});

test('the plan summarizes simulated kills in one line if all resumes succeed, and lists each problem otherwise', () => {
  const told = (simulation: SimulationReport) => {
    const text = renderPlan({ ...reportOf(events), simulation });
    return text.slice(text.indexOf('Simulated kills')).trimEnd().split('\n');
  };
  const well: SimulationReport = {
    boundaries: 118,
    states: 41,
    asks: [],
    failed: 0,
    findings: [],
    anew: [],
    undecided: 0,
    undecidedAnew: 0,
    durationMs: 1,
  };
  expect(told(well)).toMatchInlineSnapshot(`
    [
      "Simulated kills",
      "killed after each of 118 journal lines (41 different states): every resume ends as it should",
      "run again instead of resumed: ends as it should every time",
    ]
  `);
  const add = where('6.2 Add node002');
  expect(
    told({
      ...well,
      chains: { seed: 7, kills: 200, runs: 20, states: 90, longest: 15 },
      undecided: 1,
      failed: 2,
      asks: [
        { moment: 'announced', where: where('set up') },
        { moment: 'made', where: where('set up') },
      ],
      findings: [
        {
          kind: 'twice',
          message: 'it would do twice: add',
          hint: 'look first',
          times: 2,
          killed: [[{ moment: 'made', where: add }], [{ moment: 'ended', where: add }, { moment: 'begun' }]],
        },
      ],
      anew: [
        {
          kind: 'stops',
          outcome: 'failed',
          message: 'look: no',
          times: 1,
          killed: [[{ moment: 'in part', where: add }]],
        },
      ],
    }),
  ).toMatchInlineSnapshot(`
    [
      "Simulated kills",
      "killed after each of 118 journal lines (41 different states): 2 resumes would end differently",
      "killed 200 times at random in 20 runs, up to 15 times a run, also during resumes (seed 7, 90 different states)",
      "2 resumes would ask whether this was completed: “set up” on headnode",
      "for 1 resume, the end depends on data that only the hosts have",
      "  resumed, killed after “6.2 Add node002” on headnode was made, before its end was recorded (and 1 time more): it",
      "    would do twice: add",
      "  → look first",
      "  run again instead of resumed, killed after “6.2 Add node002” on headnode was committed, before BCM applied it: the",
      "    run would end as failed: look: no",
    ]
  `);
});
