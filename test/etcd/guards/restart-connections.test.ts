// Which broken connections make the guard refuse to stop a voter that still serves over its old ones.
import { describe, expect, test } from 'vitest';
import {
  AUTHORITY,
  issueCertificate,
  newPrivateKey,
  OTHER_AUTHORITY,
} from '../../../src/memory-cluster/certificates.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import type { FailureInjector } from '../../support/memory-cluster/failing-reads.ts';
import { type Event, type Row, service, verdictIs, verdictOn } from './in-memory.ts';

const restart = service('restart', 'node003');
const stop = service('stop', 'node003');
const BCM = { platform: 'bcm' } as const;
const REQUEST = { commonName: 'node003', names: ['10.141.0.3'], fromMs: 0, toMs: Date.UTC(2100, 0) };
const UNTRUSTED = issueCertificate(REQUEST, newPrivateKey());

const closedPeerPort: Event = cluster => cluster.etcd.closedPeerPorts.add('node003');
const rewritten =
  (flag: string, text: string): Event =>
  cluster => {
    const { disk, etcdFlags } = cluster.machine('node003');
    disk.writeText(etcdFlags.get(flag) ?? '', text);
  };

describe('a voter whose certificate its peers no longer trust', () => {
  const events = [rewritten('peer-cert-file', UNTRUSTED)];

  test.each<Row>([
    ['is not stopped', stop, { events }, 'cannot-start'],
    ['may be stopped under BCM, which issues the certificate anew', stop, { events, cluster: BCM }, 'fragile'],
    ['is not merely restarted under BCM', restart, { events, cluster: BCM }, 'cannot-start'],
  ])('%s', verdictIs);
});

describe('a voter whose peer port is closed', () => {
  const changedSetting: Event = cluster => setFlags(cluster.machine('node003'), { 'initial-cluster-token': 'other' });
  const newAuthority = rewritten('peer-trusted-ca-file', AUTHORITY + OTHER_AUTHORITY);

  test.each<Row>([
    [
      'is not stopped if quorate knows only its process, and no next start',
      stop,
      { events: [closedPeerPort], cluster: { platform: 'external' } },
      'cannot-start',
    ],
    ['is not stopped under BCM either', stop, { events: [closedPeerPort], cluster: BCM }, 'cannot-start'],
    [
      'may be restarted if that loads another value of a setting',
      restart,
      { events: [closedPeerPort, changedSetting] },
      'fragile',
    ],
    [
      'may be restarted if that loads other authorities',
      restart,
      { events: [closedPeerPort, newAuthority] },
      'fragile',
    ],
  ])('%s', verdictIs);
});

test('a voter that its peers accept may be restarted although clients no longer trust its certificate', async () => {
  const events = [rewritten('cert-file', UNTRUSTED)];
  expect(await verdictOn(restart, { cluster: { platform: 'kubeadm' }, events })).toBe('fragile');
});

test('a voter whose key does not fit its certificate may be stopped under BCM, which issues both anew', async () => {
  const events = [rewritten('peer-key-file', newPrivateKey())];
  expect(await verdictOn(stop, { cluster: BCM, events })).toBe('fragile');
});

test('a voter may be restarted if its connections fail only at the first test', async () => {
  let closedPorts = new Set<string>();
  const closedAtFirst: Event = ({ etcd }) => {
    closedPorts = etcd.closedPeerPorts.add('node003');
  };
  const testedFrom = new Set<string>();
  const opensBeforeSecondTest: FailureInjector = ({ host, program }) => {
    if (program !== 'follow-paths') return undefined;
    if (testedFrom.has(host)) closedPorts.clear();
    testedFrom.add(host);
    return undefined;
  };
  expect(await verdictOn(restart, { events: [closedAtFirst], failing: opensBeforeSecondTest })).toBe('fragile');
});
