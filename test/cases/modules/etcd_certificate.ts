import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { examinationStubs } from '../../support/examination-stubs.ts';

const text = (name: string): string => readFileSync(new URL(`../certificates/${name}`, import.meta.url), 'utf8');
const keyOf = (certificate: string): string =>
  new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'pem' }).toString();

/**
 * Valid for 10.141.0.2 and node002, from 17 December 2026 to 14 December 2036. The other certificate is self-signed.
 */
const [own, other] = [text('member.pem'), text('other.pem')];
const settings = ['cert-file=/e/member.pem', 'key-file=/e/member.key'];
const good = { settings, certificate: own, authority: text('authority.pem'), publicKey: keyOf(own) };
const node = (found: Parameters<typeof examinationStubs>[0], atMs = in2030) => ({
  node002: { answers: examinationStubs({ atMs, ...found }) },
});
const twoPairs = [...settings, 'peer-cert-file=/e/peer.pem', 'peer-key-file=/e/peer.key'];
const params = { address: '10.141.0.2' };
/** The clock of a node is read a second later than that of this machine. */
const [in2030, inLastMonth, in2037] = [Date.UTC(2030, 0), Date.UTC(2036, 11), Date.UTC(2037, 0)];

const isBad = (name: string, problem: string, o: Partial<ModuleCase>): ModuleCase => ({
  name,
  params,
  hosts: node(good),
  nowMs: in2030,
  expect: { result: { good: false, problem } },
  ...o,
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'reports a valid certificate with its expiry date and files',
    params: { ...params, days: 30 },
    hosts: node(good),
    nowMs: in2030,
    expect: {
      result: { good: true, problem: '', expires: '2036-12-14', certificate: '/e/member.pem', key: '/e/member.key' },
    },
  },
  isBad('reports a certificate from another authority', 'was issued by CN=wrong, not by CN=etcd CA', {
    hosts: node({ ...good, certificate: other, publicKey: keyOf(other) }),
  }),
  isBad('reports a certificate that does not match its key', 'does not match its private key', {
    hosts: node({ ...good, publicKey: keyOf(other) }),
  }),
  isBad('expired', 'expired on 2036-12-14', { hosts: node(good, in2037), nowMs: in2037 }),
  isBad('reports a certificate that is about to expire', 'expires on 2036-12-14', {
    params: { ...params, days: 30 },
    hosts: node(good, inLastMonth),
    nowMs: inLastMonth,
  }),
  {
    name: "blames the node's clock if the certificate has expired only by that clock",
    params,
    hosts: node(good, in2037),
    nowMs: in2030,
    expect: { failure: { code: 'task-failed', message: /^the clock of node002 is wrong, or that of this machine/ } },
  },
  {
    name: 'matches the host name regardless of case',
    params: { address: 'NODE002' },
    hosts: node(good),
    nowMs: in2030,
    expect: { result: { good: true } },
  },
  isBad('reports a certificate for another address', 'is for 10.141.0.2, 127.0.0.1, node002, not for 10.141.0.3', {
    hosts: node({ ...good, settings: [...settings, 'initial-advertise-peer-urls=https://10.141.0.3:2380'] }),
  }),
  {
    name: 'lists only the peer files if only the peer certificate is invalid',
    ...{ params, nowMs: in2030, hosts: node({ ...good, settings: twoPairs, peerCertificate: other }) },
    expect: { result: { good: false, certificate: '/e/peer.pem', files: ['/e/peer.pem', '/e/peer.key'] } },
  },
  {
    name: 'lists all files if both certificates have expired',
    ...{ params, nowMs: in2037, hosts: node({ ...good, settings: twoPairs, peerCertificate: own }, in2037) },
    expect: { result: { good: false, files: ['/e/member.pem', '/e/member.key', '/e/peer.pem', '/e/peer.key'] } },
  },
  isBad('reports a missing certificate', 'is missing, or cannot be read', {
    hosts: node({ ...good, certificate: '' }),
  }),
  {
    name: 'fails if etcd runs without a certificate',
    params,
    hosts: node({}),
    expect: { failure: { code: 'task-failed', message: /is started without a certificate/ } },
  },
];
