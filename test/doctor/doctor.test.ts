import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Host } from '../../src/core/host.ts';
import { anonymizer } from '../../src/doctor/anonymous.ts';
import { objectNamesIn } from '../../src/doctor/object-names.ts';
import { versionOf } from '../../src/doctor/provisioning.ts';
import { anonymizeOutputs, examineSite } from '../../src/doctor/report.ts';
import { EXCHANGE_PREFIX } from '../../src/doctor/transcript.ts';
import { TRIAL_OVERLAY, Trial } from '../../src/doctor/trial.ts';
import type { Profile } from '../../src/lab/standin/state.ts';
import { runCmsh } from '../../src/memory-cluster/commands/cmsh.ts';
import { clusterState } from '../../src/memory-cluster/platforms/bcm-state.ts';
import { memoryStore } from '../../src/memory-cluster/platforms/bcm-store.ts';
import { CmshReading } from '../../src/platforms/bcm/client/cmsh.ts';
import { bcmCluster } from '../../src/platforms/bcm/cluster.ts';
import { describeOverlays } from '../../src/platforms/bcm/describe.ts';
import { readNextBoot, readSiteLists } from '../../src/platforms/bcm/provisioning.ts';
import { readDevices } from '../../src/platforms/bcm/session.ts';
import { NO_NODES } from '../../src/platforms/platform.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';
import { cmshHost } from '../support/cmsh-host.ts';
import { exchangesIn, replayedHeadNode } from '../support/doctor-report.ts';

test.each([
  ['node001 node0012 node001', 'hostb001 hostb0012 hostb001'],
  ['node001..node003 node00[1-3] etcd-node002', 'hostb001..hostb003 hostb00[1-3] etcd-hostb002'],
  ['NODE001.cluster.example: 10.1.2.3, 10.1.2.4, 10.1.9.3', 'hostb001.domain: 198.18.0.1, 198.18.0.2, 198.18.0.3'],
  ['https://[fd00:1::7]:2380 at 12:37:13, Etcd::Host', 'https://[2001:db8::1]:2380 at 12:37:13, Etcd::Host'],
  [
    'to...10.1.2.3 eth0.10.1.2.3.2379 10.1.2.3..10.1.2.9',
    'to...198.18.0.1 eth0.198.18.0.1.2379 198.18.0.1..198.18.0.2',
  ],
  ['fd00:1:2:3:4:5:6:: ::2:3:4:5:6:7:8', '2001:db8::1 2001:db8::2'],
  ['key usage 1.3.6.1.5.5.7.3.1', 'key usage 1.3.6.1.5.5.7.3.1'],
  ['node001  52:54:00:12:34:56  Etcd', 'hostb001  02:00:00:00:00:01  Etcd'],
  ['ssh head.site.example; xnode001', 'ssh hosta; xnode001'],
  ['headnode HeadNode, a node', 'hostc HeadNode, a node'],
  ['listen 0.0.0.0 and 127.0.0.1, etcd 3.4.23', 'listen 0.0.0.0 and 127.0.0.1, etcd 3.4.23'],
  [
    '--token=abc password: x key="y" --initial-cluster-token=kube',
    '--token=(removed) password: (removed) key=(removed) --initial-cluster-token=kube',
  ],
  ['--key-file=/etc/member.key', '--key-file=/etc/member.key'],
  ['a\n-----BEGIN PRIVATE KEY-----\nMIGH\n-----END PRIVATE KEY-----\nb', 'a\n(removed)\nb'],
  ['-----BEGIN PRIVATE KEY-----\nMIGH', '(removed)'],
])('the anonymizer turns %j into %j', (text, expected) => {
  expect(anonymizer(['head.site.example', 'node001', 'node0012', 'headnode'])(text)).toBe(expected);
});

test.each([
  [{ 'rpm -q cm-etcd': 'cm-etcd-3.5.15-100_cm10.0.x86_64\n' }, '3.5.15-100_cm10.0.x86_64'],
  [{ 'rpm -q cm-etcd': { code: 127 }, 'dpkg -s cm-etcd': 'Package: cm-etcd\nVersion: 3.5.15-100\n' }, '3.5.15-100'],
  [{ 'rpm -q cm-etcd': { code: 1 }, 'dpkg -s cm-etcd': { code: 127 } }, undefined],
])('the version of a package is read from %j', async (answers, version) => {
  const { host } = scriptedHost({ name: 'packages', params: {}, hosts: { node001: { answers } }, expect: {} });
  expect(await versionOf(host, 'cm-etcd')).toBe(version);
});

describe("the doctor's trial write", () => {
  /** A site whose overlay has nodes, a category and the head nodes, of which the clone must have none. */
  async function site(profile: Profile = 'strict') {
    const store = memoryStore(clusterState(['node001'], { profile }));
    const cmsh = (commands: string) => runCmsh(store, ['-c', commands], commands);
    await cmsh('configurationoverlay; use kube-default-etcd; set categories default; set allheadnodes yes; commit');
    const history: string[] = [];
    const clone = () => store.state.objects.configurationoverlay.find(({ name }) => name === TRIAL_OVERLAY);
    store.watch(() => history.push(JSON.stringify(clone()?.values ?? 'none')), new AbortController().signal);
    return { store, cmsh, history, clone, host: cmshHost(store).host };
  }

  const siteOf = (head: Host) => ({
    head,
    cmsh: 'cmsh',
    nodes: [],
    bcm: NO_NODES,
    ask: () => Promise.reject(new Error('not asked')),
  });
  const examine = (head: Host) =>
    examineSite(siteOf(head), [], [['Writes', new Trial(head, 'cmsh', 'kube-default-etcd').assumptions]]);

  test.each(['strict', 'lax'] as const)(
    'with a %s cmsh, commits only an empty clone of the overlay and leaves nothing behind',
    async profile => {
      const { store, history, host } = await site(profile);
      const before = structuredClone(store.state.objects);
      expect((await examine(host)).text).toContain('4 as expected, 0 not');
      expect(history.map(values => JSON.parse(values))).toMatchObject([
        { priority: -1, nodes: [], categories: [], allheadnodes: false },
        'none',
      ]);
      expect(store.state.objects).toEqual(before);
    },
  );

  test('says what to type if cmsh ignores the removal', async () => {
    const { text, unexpected } = await examine((await site('silent')).host);
    expect(unexpected).toBe(1);
    expect(text).toContain(`remove ${TRIAL_OVERLAY}; commit`);
  });

  test('commits nothing if cmsh does not empty the clone', async () => {
    const { history, host } = await site();
    const run: Host['run'] = (argv, options) =>
      host.run(argv, { input: options?.input?.replace('set nodes\n', '') ?? '' });
    expect((await examine({ ...host, run })).unexpected).toBe(1);
    expect(history).toEqual([]);
  });

  test('removes its cloned overlay after an interruption, or in the next trial after a kill', async () => {
    const { clone, host } = await site();
    const interrupted = async (): Promise<Trial> => {
      const trial = new Trial(host, 'cmsh', 'kube-default-etcd');
      await examineSite(siteOf(host), [], [['Writes', trial.assumptions.slice(0, 2)]]);
      expect(clone()).toBeDefined();
      return trial;
    };
    await (await interrupted()).remove();
    expect(clone()).toBeUndefined();
    await interrupted();
    expect((await examine(host)).unexpected).toBe(0);
    expect(clone()).toBeUndefined();
  });

  test("leaves somebody else's overlay of the same name alone", async () => {
    const { cmsh, history, host } = await site();
    await cmsh(`configurationoverlay; add ${TRIAL_OVERLAY}; set nodes node005; commit`);
    expect((await examine(host)).text).toContain('is in use');
    expect(history).toHaveLength(1);
  });
});

// To test the parsers against a real site, put its report into this folder.
const REPORTS = 'test/cases/doctor-reports';

async function expectToBeUnderstood(report: string): Promise<void> {
  const head = replayedHeadNode(report);
  const cluster = /configurationoverlay\\nuse ([\w-]+)-etcd\\n/.exec(report)?.[1] ?? '';
  const site = await describeOverlays(head, bcmCluster(cluster), {});
  expect(site.nodes.toSorted().join(', ')).toBe(/^ {4}members: (.*)$/m.exec(report)?.[1]);
  for (const device of await readDevices(new CmshReading(head, 'cmsh'))) {
    if (device.kind === 'head' || !site.nodes.includes(device.name)) continue;
    expect(report).toContain(`${device.name}: ${site.all_peer_urls[device.name]?.join()}`);
    expect(report).toContain(`${device.name}: ${(await readNextBoot(head, device)).mode}`);
    const counts = (await readSiteLists(head, device))?.map(({ rules }) => rules.length);
    expect(report).toContain(`${device.name}: ${counts ? `${counts.join(' and ')} rules` : 'a script'}`);
  }
}

test.each(readdirSync(REPORTS))('the parsers accept the command output that is recorded in %s', async name => {
  await expectToBeUnderstood(readFileSync(`${REPORTS}/${name}`, 'utf8'));
});

test('a doctor report contains no site-specific text, and the parsers still accept it', async () => {
  const choices = [
    ['hosta', 'zqhead'],
    ['hostb', 'zqnode'],
    ['kube-default-master', 'zqoverlay'],
    ['kube-default', 'zqcluster'],
    ['default', 'zqcategory'],
    ['internalnet', 'zqnetworkxx'],
    ['/var/lib/etcd', '/zqdisk/zqdata'],
    ['member.pem', 'zqcertificate.pem'],
    ['/home/', '/zqproject/'],
    ['# Files', '# Ask Zqperson (zqops@zqmail.test) about files'],
    ['ready; ', 'ready; https://etcd.zqprod.zqcorp.com:2379, *.zqwild.test, O=Zqfirm Zqgroup, '],
  ];
  const original = readFileSync(`${REPORTS}/stand-in-bcm-11.txt`, 'utf8');
  const marked = choices.reduce((text, [usual, own]) => text.replaceAll(usual, own), original);
  expect(choices.filter(([, own]) => !marked.includes(own))).toEqual([]);
  const exchanges = exchangesIn(marked);
  const disguise = anonymizer(['zqhead', 'zqnode001'], objectNamesIn(exchanges));
  const lines = exchanges.map(
    one => EXCHANGE_PREFIX + JSON.stringify(one, (_, value) => (typeof value === 'string' ? disguise(value) : value)),
  );
  const report =
    anonymizeOutputs(marked.slice(0, marked.indexOf(`\n${EXCHANGE_PREFIX}`) + 1), disguise) + lines.join('\n');
  expect(report.match(/.{0,20}zq.{0,20}/gi)).toBeNull();
  await expectToBeUnderstood(report);
});
