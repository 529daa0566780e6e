import { readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { adviceFor, explain } from '../../src/diagnosis/advice.ts';
import type { Cause } from '../../src/diagnosis/cause.ts';
import { findCauses } from '../../src/diagnosis/find-causes.ts';
import { type CauseCase, causeCases } from './cases.ts';
import { follow, see } from './effects.ts';
import { type FakeSite, healthySite, NOW_MS, nodeIn, situationOf } from './world.ts';

const causesOf = (site: FakeSite): readonly Cause[] => findCauses(situationOf(site), NOW_MS);
const advise = (causes: readonly Cause[]) =>
  adviceFor(
    causes.map(cause => explain(cause, {})),
    'all is well',
  );

/** Follows the advice until there is none; gives what was typed or done, in order. Fails where the same comes twice. */
function heal(site: FakeSite): readonly string[] {
  const steps: string[] = [];
  for (let causes = causesOf(site); causes.length > 0; causes = causesOf(site)) {
    const [first] = causes;
    const { command, reason } = advise(causes);
    const step = command ?? reason;
    if (steps.includes(step)) throw new Error(`twice: ${step}, after ${steps.join('; ')}`);
    steps.push(step);
    if (command !== null) follow(site, command);
    else if (first) see(site, first);
  }
  return steps;
}

function broken(members: number, cases: readonly CauseCase[]): FakeSite {
  const site = healthySite(members);
  for (const [i, one] of cases.entries()) one.breaks(site, `node00${3 - i}`);
  return site;
}

test('where all is well there is nothing to type', () => {
  for (const members of [3, 5, 7]) expect(causesOf(healthySite(members))).toEqual([]);
});

describe('each cause', () => {
  test.each(causeCases)('$title', one => {
    const site = broken(one.members ?? 3, [one]);
    const causes = causesOf(site);
    expect(causes[0]?.kind).toBe(one.cause);
    expect(advise(causes).command).toBe(one.command);
    expect(advise(causes).reason).toMatch(/^\S.*[^.\s]$/);
    expect(heal(site).length).toBeLessThanOrEqual(3);
  });

  test('has a case', () => {
    const kinds = new Set(causeCases.map(one => one.cause));
    expect(kinds.size).toBe(causeCases.length);
  });
});

// Each on a member of its own: of three voters the quorum is lost then, of five it is not.
test.each([3, 5])('any two causes at once, of %i voters, are seen to one after the other', members => {
  const cases = causeCases.filter(one => one.members === undefined);
  const wrong: string[] = [];
  for (const a of cases)
    for (const b of cases) {
      const site = broken(members, [a, b]);
      try {
        const steps = heal(site);
        if (steps.length > 7) wrong.push(`${a.cause} + ${b.cause}: ${steps.join('; ')}`);
      } catch (error) {
        wrong.push(`${a.cause} + ${b.cause}: ${error}`);
      }
    }
  expect(wrong).toEqual([]);
});

test('where the data alone take up the quota it is raised, after a defragmentation that does not help', () => {
  const site = Object.assign(healthySite(3), { nospace: true, sizeBytes: 1e8, inUseBytes: 1e8, inUseByData: true });
  expect(heal(site)).toEqual(['quorate run defragment', 'quorate run raise-quota']);
});

test('without quorum, wrong certificates are renewed together', () => {
  const site = healthySite(3);
  for (const node of site.nodes) node.certificate = 'expired';
  expect(heal(site)).toEqual(['quorate run renew-certificate -e node=node001,node002,node003 --allow unseen']);
});

test('nodes that are all off are one cause', () => {
  const site = healthySite(3);
  for (const node of site.nodes) node.power = 'off';
  expect(advise(causesOf(site)).reason).toBe(
    'node001, node002, node003 are off. Switch them on. Without them there is no quorum. Only if they never come back, find a snapshot to restore the cluster from',
  );
  expect(heal(site)).toHaveLength(1);
});

test('a member that is started again and again, and fails each time, has not just started', () => {
  const site = healthySite(3);
  Object.assign(nodeIn(site, 'node003'), { etcd: 'starts', starts: 4, failures: 3 });
  expect(causesOf(site)).toEqual([{ kind: 'etcd-crashes', node: 'node003', starts: 4, lastWords: 'its last words' }]);
});

test('a restore is told which old members do not come back', () => {
  const site = broken(
    3,
    causeCases.filter(({ cause }) => cause === 'node-off'),
  );
  for (const name of ['node001', 'node002']) Object.assign(nodeIn(site, name), { etcd: 'stopped', data: undefined });
  site.snapshotMs = NOW_MS;
  const lost = causesOf(site).find(({ kind }) => kind === 'majority-lost');
  expect(lost && explain(lost, {}).command).toBe(
    'quorate run restore-cluster -e nodes=node001 -e lost=node003 -e snapshot=/backup/etcd-node001-1 --allow quorum-lost --allow unseen',
  );
});

test('where a minority lost its data and nobody tells the members yet, they are waited for', () => {
  const site = healthySite(3);
  delete nodeIn(site, 'node002').data;
  const { cluster: _, ...unseen } = situationOf(site);
  expect(findCauses(unseen, NOW_MS)).toEqual([{ kind: 'no-leader' }]);
});

test('docs/operate/status.md has a row for each cause', async () => {
  const rows = causeCases.map(one => {
    const [first] = causesOf(broken(one.members ?? 3, [one])).map(cause => explain(cause, {}));
    const next = [first?.command && `\`${first.command}\``, first?.hint].filter(Boolean).join('. ');
    return `| ${one.title} | ${first?.text.replaceAll('|', '\\|')} | ${next} |`;
  });
  const page = await readFile(new URL('../../docs/operate/status.md', import.meta.url), 'utf8');
  const table = ['| what is wrong | what it says | what to type or do |', '|---|---|---|', ...rows].join('\n');
  expect(page.slice(page.indexOf('| what is wrong |')).trim()).toBe(table);
});
