import { describe, expect, test } from 'vitest';
import {
  compareVersions,
  knownFaults,
  mixedSeries,
  parseVersion,
  updateProblem,
} from '../../../src/etcd/model/version.ts';

describe('versions', () => {
  test.each([
    ['3.4.23', [3, 4, 23]],
    ['v3.5', [3, 5, 0]],
    ['3.6.0-rc.1', [3, 6, 0]],
    ['3.5.31+git', [3, 5, 31]],
    ['', undefined],
    ['not known', undefined],
  ])('parseVersion handles %s', (text, parsed) => {
    expect(parseVersion(text)).toEqual(parsed);
  });

  test.each([
    ['3.4.4', '3.4.23', -1],
    ['3.5.10', '3.5.9', 1],
    ['3.6', '3.6.0', 0],
    ['', '3.4.4', -1],
    ['3.10.0', '3.9.9', 1],
  ])('compareVersions orders %s and %s', (a, b, order) => {
    expect(Math.sign(compareVersions(a, b))).toBe(order);
  });
});

test.each([
  ['3.4.23', '3.4.23', undefined],
  ['3.4.13', '3.4.23', undefined],
  ['3.4.23', '3.5.16', undefined],
  ['3.5.32', '3.6.14', undefined],
  ['3.6.11', '3.7.4', undefined],
  ['3.6.11', '3.7.0', /panics at entries that 3.5 has logged: update to 3.7.4 or later/],
  ['3.6', '3.7.3', /update to 3.7.4 or later/],
  ['3.7.0', '3.7.3', undefined],
  ['3.6.5', '3.7.1', /update to 3.6.11 or a later 3.6 first/],
  ['3.5.30', '3.6.14', /update to 3.5.32 or a later 3.5 first/],
  ['3.4.23', '3.6.14', /can be updated to 3.5 at most, not to 3.6.14/],
  ['3.5.16', '3.4.23', /older/],
  ['3.5.16', '3.5.9', /older/],
  ['3.6.1', '4.0.0', /one minor version at a time/],
  ['', '3.4.23', /not an etcd version/],
])('updateProblem decides whether an update from %j to %j is supported', (from, to, problem) => {
  if (problem) expect(updateProblem(from, to)).toMatch(problem);
  else expect(updateProblem(from, to)).toBeUndefined();
});

test('a member may be downgraded while another one still runs the former minor version', () => {
  expect(updateProblem('3.6.14', '3.5.33', ['3.6.14', '3.5.32'])).toBeUndefined();
  expect(updateProblem('3.6.14', '3.5.33', ['3.6.14', '3.6.14'])).toMatch(/older/);
});

describe('known faults of the server', () => {
  const sources = (version: string) =>
    knownFaults(version, 'server').map(f => /#\d+|its changelog|no releases/.exec(f)?.[0]);

  test.each([
    [
      '3.4.3',
      [
        ...['#11640', '#11308', '#11613', '#11652', 'its changelog', '#15097'],
        ...['its changelog', '#17865', '#18842', '#20757', '#21694', 'no releases'],
      ],
    ],
    ['3.4.23', ['#15097', 'its changelog', '#17865', '#18842', '#20757', '#21694', 'no releases']],
    ['3.4.38', ['#20757', '#21694', 'no releases']],
    [
      '3.5.0',
      [
        ...['its changelog', '#13196', '#13766', '#15097', '#19557'],
        ...['its changelog', '#20793', '#17865', '#18842', '#20757', '#21669', '#21694'],
      ],
    ],
    ['3.5.16', ['#19557', 'its changelog', '#20793', '#18842', '#20757', '#21669', '#21694']],
    ['3.5.29', ['#21669', '#21694']],
    ['3.5.31', []],
    ['3.6.3', ['its changelog', '#20387', '#20757', '#21669', '#21694']],
    ['3.6.11', ['#21694']],
    ['3.6.14', []],
    ['3.7.0', ['#22804']],
    ['3.7.4', []],
    ['', []],
  ])('are listed for version %s', (version, expected) => {
    expect(sources(version)).toEqual(expected);
  });

  test('name the fault, its source and the release that fixes it', () => {
    expect(knownFaults('3.5.6', 'server')[0]).toBe(
      'etcd 3.5.6: a learner that never started can be promoted (etcd-io/etcd #15097; fixed in 3.5.7)',
    );
    expect(knownFaults('3.4.38', 'server')[0]).toMatch(/no 3\.4 release fixes it\)$/);
  });
});

describe('known faults of etcdctl', () => {
  const about = (version: string) => knownFaults(version, 'etcdctl').map(f => /`([^`]*)`/.exec(f)?.[1]);

  test.each([
    ['3.4.23', ['member list', 'member promote -w json', 'snapshot status']],
    ['3.5.16', ['member promote -w json', 'member list -w json --hex', 'snapshot status']],
    ['3.5.30', ['member list -w json --hex', 'snapshot status']],
    ['3.6.14', ['member list -w json --hex', 'snapshot status']],
    ['', []],
  ])('are listed for version %s', (version, expected) => {
    expect(about(version)).toEqual(expected);
  });

  test('are described as faults of etcdctl, not of the server', () => {
    expect(knownFaults('3.6.14', 'etcdctl')[1]).toBe(
      'etcdctl 3.6.14: `snapshot status` only prints its usage: the command has moved to etcdutl (measured)',
    );
  });
});

test('a mix of minor versions is reported, but a mix of patch versions is not', () => {
  expect(mixedSeries(['3.4.23', '3.4.30'])).toBeUndefined();
  expect(mixedSeries(['3.4.23', '3.5.16'])).toBe(
    'the members run a mix of 3.4 and 3.5; finish that update with the playbook update-etcd before you change the membership',
  );
});
