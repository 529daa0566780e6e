// A recording leaves its site without any of the site's names, and brings no command into the place where it is read.
import { expect, test } from 'vitest';
import { replayText } from '../../../src/cli/status/recordings.ts';
import { anonymized } from '../../../src/diagnosis/recording/anonymize.ts';
import { recordingNames, recordingText, reportOfText } from '../../diagnosis/recordings.ts';
import { fixedTest, sweepSize } from '../../support/sweeps.ts';

const MASKED = recordingText('a member with a masked unit');
const every = sweepSize({ ci: 6, wide: 1, exhaustive: 1 });
const SAMPLE = recordingNames().filter((_, at) => at % every === 0);

const anonymous = (text: string): string => anonymized(text, []);
const kindsOf = (text: string) => reportOfText(text).causes.map(({ kind }) => kind);
const markersIn = (text: string) => [...new Set(text.match(/.{0,30}zq.{0,20}/gi))].slice(0, 5);

/** What the practice cluster has chosen, and what another site might. Each word has a marker of its own. */
const CHOICES: readonly [RegExp, string][] = [
  [/CN=etcd(?: CA|-ca)/g, 'O=Zqfirm Zqåland, CN=Zqissuing CA'],
  [/"subject":"/g, '$&OU=zqteam zqnorth, emailAddress=zqops@zqmail.test, '],
  [/"names":\[(?=")/g, '$&"*.zqpay.zqwild.test","etcd.zqprod.zqcorp.com","3zq-kv.zqdigit.com","kv1.zqshort","allzq1",'],
  [/node00/g, 'zqhost0'],
  [/headnode/g, 'zqhead'],
  [/\betcd([1-5])\b/g, 'zqmember$1'],
  [/cm\.cluster/g, 'zqdomain'],
  [/kube-default-etcd/g, 'zqoverlay'],
  [/kube-default/g, 'zqcluster'],
  [/\/var\/lib\/etcd/g, '/zqdisk/zqdata'],
  [/\/etc\/ssl\/etcd/g, '/etc/zqtls'],
  [/\/backups?\//g, '/zqbackups/'],
  [/\/registry\//g, '/registry/zqspace/'],
  [/(dbus|slow)\.service/g, 'zq$1.service'],
  [/site\.conf/g, 'zqdropin.conf'],
  [/inet site/g, 'inet zqtable'],
  [/\beth0/g, 'zqnet0'],
  [/(owner |"user":"|"User",")etcd\b(?!ctl)/g, '$1zquser'],
  [/"(bash|python3|filling)"/g, '"zq$1"'],
  [/"site":\{/g, '$&"inventory":"zqinventory","login":["--user","zqadmin"],'],
  [/"otherClusters":\{"value":\[/g, '$&"zqother"'],
];

const withMarkers = (text: string): string =>
  CHOICES.reduce((marked, [usual, own]) => marked.replace(usual, own), text);

test.each(SAMPLE)('no marker is left in %s, and the findings are the same', name => {
  const marked = withMarkers(recordingText(name));
  expect(markersIn(marked)).not.toEqual([]);
  const text = anonymous(marked);
  expect(markersIn(text)).toEqual([]);
  expect(kindsOf(text)).toEqual(kindsOf(marked));
});

fixedTest.each(['bcm', 'systemd', 'voter', 'healthy', 'masked', 'listen', 'quorate'])(
  'a host called %s changes nothing but names',
  host => {
    const text = anonymous(MASKED.replaceAll('node001', host));
    expect(reportOfText(text).checks.map(({ outcome }) => outcome)).toEqual(
      reportOfText(MASKED).checks.map(({ outcome }) => outcome),
    );
    expect(kindsOf(text)).toEqual(kindsOf(MASKED));
    expect(text).toContain('"listen-peer-urls"');
  },
);

fixedTest.each([
  'node002; device; list',
  'node002 node003',
  'node002,node003',
  'node001..node003',
  '-v',
  'node002\\n',
  '$(id)',
])('the host name %j is refused', name => {
  expect(replayText(MASKED.replaceAll('"node002"', `"${name}"`))).toEqual({
    why: expect.stringContaining('cannot be the name of a host'),
  });
});

fixedTest.each(['kv_2.example.org', '10.0.0.2', 'fd00::2', 'nœud2'])('the host name %j is accepted', name => {
  expect(kindsOf(MASKED.replaceAll('"node002"', `"${name}"`))).toContain('unit-masked');
});

test.each(SAMPLE)('no value in %s can add to an advised command', name => {
  const text = recordingText(name);
  const commandsOf = ({ plan }: ReturnType<typeof reportOfText>): string =>
    plan.flatMap(({ command, hint }) => [command, hint?.match(/\b(ssh|cmsh:?|quorate) .*/)?.[0]]).join(' ');
  const words = new Set(commandsOf(reportOfText(text)).match(/[\w./-]{2,}/g));
  const accepted = [...words].filter(word => {
    const forged = text.replaceAll(`"${word}"`, `"${word}; zq"`).replaceAll(`"pid":${word},`, `"pid":"${word}; zq",`);
    const replay = forged === text ? undefined : replayText(forged);
    return replay && 'value' in replay && commandsOf(replay.value.report).includes('; zq');
  });
  expect(accepted).toEqual([]);
});

const inputs = { $map: [['api_hosts', 'zqone,zqtwo']] };

fixedTest.each([
  ['lock', { run: '20300101-000000-zqplay-a843', who: 'zqadmin on zqdesk', sinceMs: 1, process: '1' }],
  ['unfinishedRun', { run: '20300101-000000-zqplay-a843', playbook: 'zqplay', nodes: ['zqnode'] }],
  ['failedRun', { playbook: 'add-member', inputs, allow: [], why: 'zqone does not answer' }],
  ['exposedKeys', ['/srv/zqfirm zqbackups/keys']],
  ['platformProblem', 'no route to zqhead.zqcorp.org, ask zqops@zqcorp.org'],
  ['lastHealthy', { atMs: 1, hosts: [{ name: 'node001', traits: [['Environment=ZQFIRM_ZONE', 'zqnorth']] }] }],
])('no marker is left in the fact %s', (fact, value) => {
  const file = JSON.parse(MASKED);
  file.cluster[fact] = { value };
  const text = anonymous(JSON.stringify(file));
  expect(markersIn(text)).toEqual([]);
  expect(replayText(text)).toHaveProperty('value');
});
