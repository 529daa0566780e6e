// The state that a run tracks for each member, after a sequence of events.
import { expect, test } from 'vitest';
import { drift } from '../../../src/etcd/guards/drift.ts';
import { ClusterHistory } from '../../../src/runner/safety/cluster-history.ts';
import { expectedVoters } from '../../../src/runner/safety/life-cycle/cluster-record.ts';

const access = { group: 'etcd' };
const whereOn = on => ({ task: 't', name: 'Task', module: 'm', host: on, on, within: [] });

/** A reading. Each word is a member on the host of that name; `a-` is down, and `a?` is a learner. */
function seen(words) {
  const members = words.split(' ').map(([name, mark]) => ({
    id: `id-${name}`,
    name,
    role: mark === '?' ? 'learner' : 'voter',
    health: mark === '-' ? 'unhealthy' : 'healthy',
    peerUrl: `https://${name}:2380`,
  }));
  const voters = members.filter(({ role }) => role === 'voter');
  const healthy = voters.filter(({ health }) => health === 'healthy').length;
  const quorum = Math.floor(voters.length / 2) + 1;
  const quorumStatus = { voters: voters.length, healthy, quorum, spareVoters: healthy - quorum };
  return { type: 'seen', access, view: { clusterId: 'x', members, quorumStatus } };
}

const UNREADABLE = { type: 'seen', access };
const MEASURED = [seen('a b c'), { type: 'examined', access, passed: ['serves a', 'peer b a'], unproven: [] }];
const WATCHED = { type: 'watching', voters: [{ id: 'id-a', on: 'a' }] };

const start = host => ({ type: 'changing', where: whereOn(host), changes: [], starts: [host] });

function stop(host) {
  const risk = { kind: 'service', effect: 'stop', hosts: [host], together: false, access };
  return [
    { type: 'judged', where: whereOn(host), verdict: { kind: 'fragile', risk, reason: '' } },
    { type: 'changing', where: whereOn(host), changes: [] },
  ];
}

function historyOf(events, hostOf = ({ name }) => name) {
  const history = new ClusterHistory(access, { drift, hostOf });
  for (const event of events.flat()) history.add(event);
  return history;
}

const rowOn = (host, history) => history.at(access).members.find(row => row.host === host);
const expectedHosts = history => expectedVoters(history.at(access)).map(({ host }) => host);

test.each([
  ['a stop that has not taken effect yet', 'stopped', [stop('a'), seen('a b c')]],
  ['a stop that takes effect during a command', 'stopped', [stop('a'), WATCHED, seen('a- b c')]],
  ['a stop and a start', 'touched', [stop('a'), seen('a- b c'), start('a')]],
  ['a stop, and a start by the platform', 'touched', [stop('a'), seen('a- b c'), seen('a b c')]],
  ['a command that stops it', 'harmed', [WATCHED, seen('a- b c')]],
  ['a command that restarts it', 'proven', [WATCHED, UNREADABLE, seen('a b c')]],
])('after %s, a member is %s and keeps its measurements', (_, state, events) => {
  expect(rowOn('a', historyOf([MEASURED, ...events]))).toMatchObject({ state, passed: ['serves a', 'peer b a'] });
});

test('a promoted member must serve, and a removed one need not', () => {
  const joined = [seen('a'), seen('a b?')];
  expect(expectedHosts(historyOf(joined))).toEqual(['a']);
  expect(expectedHosts(historyOf([joined, seen('a b'), seen('b'), UNREADABLE]))).toEqual(['b']);
});

test("a new member does not inherit the tracked state of another host's member", () => {
  const history = historyOf([MEASURED, stop('a'), seen('b c d?')]);
  expect([rowOn('a', history), rowOn('d', history)]).toMatchObject([{ state: 'removed' }, { passed: [] }]);
});

test('a quorum in a cluster that could not be read is a change by others, unless the run has started its members', () => {
  expect(historyOf([UNREADABLE, seen('a b c-')]).differences).toEqual([expect.stringContaining('has a quorum again')]);
  expect(historyOf([UNREADABLE, start('a'), seen('a b c-')]).differences).toEqual([]);
});

test('a resume that learns the hosts of the members late still knows which one was stopped', () => {
  let prefix = '';
  const history = historyOf([seen('a b c'), stop('host-a')], ({ name }) => prefix + name);
  prefix = 'host-';
  history.add(seen('a- b c'));
  expect([expectedHosts(history), history.differences]).toEqual([['host-b', 'host-c'], []]);
});
